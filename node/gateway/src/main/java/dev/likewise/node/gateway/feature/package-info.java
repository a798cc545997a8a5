/**
 * The gateway's half of each feature that needs more than registers and counts. Each class here calls the internal
 * routes of its feature on the cells, and combines their responses.
 */
package dev.likewise.node.gateway.feature;
