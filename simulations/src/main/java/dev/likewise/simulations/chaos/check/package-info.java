/**
 * Histories, and the checks that judge them. A history holds what clients did and saw, and which faults were injected.
 * This package knows the promises to clients, and nothing about nodes; an architecture test enforces that.
 */
package dev.likewise.simulations.chaos.check;
