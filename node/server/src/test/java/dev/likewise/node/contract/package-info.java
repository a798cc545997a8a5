/** Tests of the whole HTTP API against its OpenAPI document, on a node and through a gateway. */
package dev.likewise.node.contract;
