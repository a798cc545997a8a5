/**
 * The public API. {@code LikesApi} is its routing table. A tap goes through {@code TapRoute} and {@code TapService}.
 * Reads go through {@code LikeReader}. {@code Answers} writes the JSON that both share.
 */
package dev.likewise.node.http.likes;
