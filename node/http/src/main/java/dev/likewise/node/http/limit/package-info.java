/** Rate limits by user and by client address. A rejected request has no effect. */
package dev.likewise.node.http.limit;
