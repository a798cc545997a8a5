/**
 * Comments and their moderation ({@code docs/how-to/integrate/comments.md}).
 * {@link dev.likewise.node.feature.comments.CommentRoute} lists the routes.
 *
 * <pre>
 * write   WriteRoutes -> CommentAdmission (policy, hidden words, filter hook) -> RegisterWriter
 * read    PageRoutes -> Rankings (first page only) -> Discussion -> RegisterReader
 * </pre>
 *
 * <p>This package never logs the text of a comment and has no metrics per user.
 */
package dev.likewise.node.feature.comments;
