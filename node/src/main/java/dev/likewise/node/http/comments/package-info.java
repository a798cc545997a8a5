/**
 * Comments and their moderation over HTTP ({@code docs/comments.md}). {@link dev.likewise.node.http.comments.CommentsApi}
 * has the routes.
 *
 * <pre>
 * a write   WriteRoutes -> Admission (policy, Filter, HiddenWords) -> RegisterWriter -> the way of a tap
 * a read    PageRoutes -> Rankings (first page only) -> Discussion -> Reads
 * </pre>
 *
 * <p>Nothing here logs a text or counts by user.
 */
package dev.likewise.node.http.comments;
