/**
 * The sample of likers, as in "Liked by Alice and 4,201 others" (ADR 0052). {@code SampleExtra} handles the request,
 * {@code Sampler} chooses the likers, and {@code LikerCache} keeps what it needs in memory. Nothing here is stored or
 * replicated.
 */
package dev.likewise.node.feature.sample;
