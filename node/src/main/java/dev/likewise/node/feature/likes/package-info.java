/**
 * Likes, and the reactions and settings that go with them. Most other features build on this package.
 *
 * <p>Start at {@code LikesFeature}, which lists the routes, and at {@code LikeServices}, which creates the services
 * behind them. A user's like or unlike is called a <i>tap</i>. Taps and reads take these paths:
 *
 * <pre>
 * tap    TapRoute -> TapService -> Admission -> TapExecutor -> the engine, or a cell
 * read   CountRoutes, ListRoutes -> LikeReader -> memory, or the store
 * </pre>
 *
 * <p>{@code LikeResponses} writes the JSON that both paths share. {@code ARCHITECTURE.md} follows a tap further, to the
 * disk and to other regions.
 */
package dev.likewise.node.feature.likes;
