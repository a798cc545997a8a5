/** The simulator and the chaos runs. No production code depends on this module. */
package dev.likewise.simulations;
