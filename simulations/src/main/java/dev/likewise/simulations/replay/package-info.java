/** {@code likewise replay}: plays a recorded trace to several nodes, and checks their counts against the trace. */
package dev.likewise.simulations.replay;
