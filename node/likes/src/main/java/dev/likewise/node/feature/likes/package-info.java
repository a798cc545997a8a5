/** The routes for likes, reactions, counts and their settings. Start at {@code LikesFeature}, which lists them. */
package dev.likewise.node.feature.likes;
