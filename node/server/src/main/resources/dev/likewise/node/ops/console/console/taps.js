// The log of this page's taps. Scenarios verify the nodes against it, so it never uses a node's count.

/** The taps on one post. */
class TapLog {
  #first = new Map();
  #last = new Map();
  /** The number of acknowledged taps. */
  taps = 0;
  /** Taps that were not acknowledged. A rejected tap changes nothing, but one without a response may count. */
  rejected = 0;
  unknown = 0;
  /** Acknowledged taps that changed a like in the region that accepted them. */
  transitions = 0;
  /** The sum of these changes, without corrections. */
  #plain = 0;

  /** Logs the response to a tap. Versions are compared as strings. */
  acknowledged(user, like, response) {
    this.taps++;
    if (!this.#first.has(user)) this.#first.set(user, response.changed ? !like : like);
    if (response.changed) {
      this.transitions++;
      this.#plain += like ? 1 : -1;
    }
    const before = this.#last.get(user);
    if (!before || before.version < response.version) this.#last.set(user, { version: response.version, liked: like });
  }

  failed(problem) {
    if (problem.status === 0 || /may or may not/.test(problem.message)) this.unknown++;
    else this.rejected++;
  }

  users() {
    return [...this.#last.keys()];
  }

  /** The users whose last tap is a like. */
  likers() {
    return new Set(this.users().filter((user) => this.#last.get(user).liked));
  }

  /** The error of a PN-counter without corrections, when all regions have received these taps. */
  plainError() {
    let net = 0;
    for (const [user, last] of this.#last) net += (last.liked ? 1 : 0) - (this.#first.get(user) ? 1 : 0);
    return this.#plain - net;
  }
}

const tapLogs = new Map();

/** The taps that this page made on a post. */
export function tapLogOf(post) {
  if (!tapLogs.has(post)) tapLogs.set(post, new TapLog());
  return tapLogs.get(post);
}
