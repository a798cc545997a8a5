// The counts of a post's reactions, for the elements and for React.

import { internalsOf } from './shared.js';

/** The reactions of one post as the user sees them: the node's last response plus the taps in flight. */
export class Reactions {
  #client;
  #post;
  #names;

  /** `initial` has the `reactions` and `mine` that a server rendered, which apply until a node responds. */
  constructor(client, id, names, initial) {
    this.#client = client;
    this.#post = internalsOf(client).addExtra(id, 'reactions');
    this.#names = names;
    if (this.#post.serverLiked !== undefined || !initial?.reactions) return;
    this.#post.details.reactions ??= initial.reactions;
    this.#post.ownReaction = initial.mine?.[0];
  }

  get isKnown() {
    return this.#post.hidden || this.#post.details.reactions !== undefined;
  }

  // The response to a tap omits the reactions if all are plain likes, so the first reaction is derived from the likes.

  /** The user's reaction according to the node, or null. */
  get #serverReaction() {
    const { baseLiked, ownReaction } = this.#post;
    return baseLiked ? ownReaction ?? this.#names[0] : null;
  }

  /** Returns a reaction's count according to the node. */
  #serverCount(name) {
    const { serverCount, details } = this.#post;
    const counts = new Map(Object.entries(details.reactions ?? {}));
    if (name !== this.#names[0]) return counts.get(name) ?? 0;
    counts.delete(name);
    return [...counts.values()].reduce((rest, count) => rest - count, serverCount);
  }

  isMine(name) {
    const { tap } = this.#post;
    return tap ? tap.liked && name === (tap.reaction ?? this.#serverReaction ?? this.#names[0]) : name === this.#serverReaction;
  }

  /** Null if the counts are hidden. */
  count(name) {
    if (this.#post.hidden) return null;
    const own = Number(this.isMine(name));
    return Math.max(own, this.#serverCount(name) + own - Number(name === this.#serverReaction));
  }

  /** Chooses a reaction, or removes it if it is the user's own. Resolves to the post's state, as a tap does. */
  toggle(name) {
    const { id } = this.#post;
    return this.isMine(name) ? this.#client.unlike(id) : this.#client.like(id, name);
  }
}
