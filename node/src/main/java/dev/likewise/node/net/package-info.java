/** Support for connections to other servers, shared by the node and the command line. */
package dev.likewise.node.net;
