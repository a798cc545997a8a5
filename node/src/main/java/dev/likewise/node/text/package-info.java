/**
 * Unicode rules for what people write: validation, folding and the search for phrases. All character data comes from
 * ICU. Start at {@link dev.likewise.node.text.UnicodeText} and {@link dev.likewise.node.text.Phrases}.
 *
 * <p>{@code packaging/build} removes most of ICU's locale data from the distribution, so only the root locale may be used here.
 */
package dev.likewise.node.text;
