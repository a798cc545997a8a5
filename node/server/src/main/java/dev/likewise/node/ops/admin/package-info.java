/** The routes of the admin port: node state, maintenance tasks and fault injection. */
package dev.likewise.node.ops.admin;
