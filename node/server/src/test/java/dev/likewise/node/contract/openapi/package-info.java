/**
 * Checks a server against its OpenAPI document, in both directions. The package does not depend on Likewise: a request
 * and its response form an {@link dev.likewise.node.contract.openapi.Exchange}, and each class of rules turns a document
 * and exchanges into violations, so that the rules can be tested by changing either side.
 */
package dev.likewise.node.contract.openapi;
