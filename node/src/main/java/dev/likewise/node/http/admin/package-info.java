/** The admin port: the state of a node, changes that operators make, and injected faults. */
package dev.likewise.node.http.admin;
