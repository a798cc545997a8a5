/** The configuration of Jackson Databind, which maps JSON to records and back (ADR 0018). */
package dev.likewise.node.json;
