/** The HTTP routes of the relations that operators declare, such as follows, shares and saves (ADR 0051). */
package dev.likewise.node.feature.relations;
