/**
 * Unicode rules for user-generated text: validation, phrase search and fingerprints. All character data comes from ICU.
 * Start at {@link dev.likewise.node.text.UnicodeText} and {@link dev.likewise.node.text.Phrases}.
 *
 * <p>{@code packaging/build} removes most of ICU's locale data from the distribution, so only the root locale may be
 * used here.
 */
package dev.likewise.node.text;
