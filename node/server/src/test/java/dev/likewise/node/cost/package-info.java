/** Guards on what a request costs, in counts and not in time. Start at {@code CostsTest}. */
package dev.likewise.node.cost;
