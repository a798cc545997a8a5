// One run of a scenario: its actions and its verdict.
import { tapLogOf } from "./taps.js";
import { heal, restore, tap } from "./control.js";
import { disks, h } from "./dom.js";
import { look } from "./look.js";
import { membersOf } from "./members.js";
import { id } from "./net.js";
import { model, node, nodesOf, placeOf, places } from "./state.js";

const AGREE_MS_MAX = 30_000;
const MEMBERS_MAX = 20_000;

/** The user pressed Stop. */
export class Stopped extends Error {}

/** One run of one scenario, on its own post. */
export class Play {
  constructor(scenario, list) {
    this.post = `lab-${scenario.name}-${Date.now().toString(36)}`;
    this.tapLog = tapLogOf(this.post);
    this.list = list;
    this.first = model.regions[0];
    this.last = scenario.siblings ? places().at(-1) : model.regions.at(-1);
    this.stopped = false;
    /** When the cut was healed, and how long the regions then took to agree, in ms. */
    this.healed = null;
    this.met = null;
  }

  check() {
    if (this.stopped) throw new Stopped("stopped");
  }

  /** Shows a caption and runs its action. The action gets the caption's element. */
  async step(caption, action) {
    this.check();
    const item = h("li", { className: "doing", text: caption });
    this.list.append(item);
    item.scrollIntoView({ block: "nearest" });
    try {
      await action(item);
      item.className = "done";
    } catch (problem) {
      item.className = "failed";
      if (!(problem instanceof Stopped)) item.append(": " + problem.message);
      throw problem;
    }
    await this.pause(this.healed ? 0 : 500);
  }

  /** Heals the cut without a pause for the viewer, because the time until the regions agree starts here. */
  heal(caption) {
    return this.step(caption, async () => {
      this.healed = Date.now();
      await heal(this.last);
    });
  }

  watch(caption, ms) {
    return this.step(caption, () => this.pause(ms));
  }

  async pause(ms) {
    const end = Date.now() + ms;
    while (Date.now() < end) {
      this.check();
      await new Promise((go) => setTimeout(go, Math.min(100, end - Date.now())));
    }
  }

  like(place, user) {
    return tap(place, this.post, user, true);
  }

  unlike(place, user) {
    return tap(place, this.post, user, false);
  }

  /** A step with one like. It shows which node wrote the like, and how safe the like is. */
  likeAndTell(caption, place, user) {
    return this.step(caption, async (item) => {
      const answer = await this.like(place, user);
      item.append(`: written by ${placeOf(answer.version)}, on ${disks(answer.durability)}`);
    });
  }

  async likes(place, users) {
    for (const user of users) await this.like(place, user);
  }

  /** A tap that must not be acknowledged. */
  async refused(place, user) {
    try {
      await this.like(place, user);
    } catch {
      return;
    }
    throw new Error("it was acknowledged");
  }

  /** Sends random taps of a group of people to all regions, for a while. */
  async rain(people, ms) {
    const end = Date.now() + ms;
    const one = async () => {
      while (Date.now() < end && !this.stopped) {
        const place = places()[Math.floor(Math.random() * places().length)];
        const user = "u" + Math.floor(Math.random() * people);
        await tap(place, this.post, user, Math.random() < 0.65).catch(() => {});
        await new Promise((go) => setTimeout(go, 60));
      }
    };
    await Promise.all([one(), one(), one()]);
  }

  async vectors() {
    return Promise.all(places().map((place) => node[place].get(`/v1/posts/${id(this.post)}/vector`)));
  }

  /** Waits until all regions have the same columns, and the count that this page's taps give. */
  agree(quietly) {
    const until = async () => {
      const begun = Date.now();
      while (true) {
        this.check();
        const vectors = await this.vectors();
        const same = new Set(vectors.map((vector) => JSON.stringify(vector.regions))).size === 1;
        if (same && vectors[0].count === this.tapLog.likers().size) break;
        if (Date.now() - begun > AGREE_MS_MAX) throw new Error("not within 30 s");
        await new Promise((go) => setTimeout(go, 60));
      }
      this.met = this.healed ? Date.now() - this.healed : null;
      await look();
    };
    return quietly ? until() : this.step("All regions agree", until);
  }

  async ready(place) {
    for (let tries = 0; tries < 300; tries++) {
      this.check();
      const all = await Promise.all(nodesOf(place).map((name) => node[name].get("/v1/admin/status")));
      if (all.every((status) => status.ready)) return look(place);
      await new Promise((go) => setTimeout(go, 100));
    }
    throw new Error("not within 30 s");
  }

  /** Compares the count and the likers of every node with this page's taps. */
  async judge() {
    const expected = this.tapLog.likers();
    const vectors = await this.vectors();
    const lists = await Promise.all(places().map((place) => membersOf(place, this.post, MEMBERS_MAX)));
    const rows = places().map((place, i) => {
      const there = new Set(lists[i].users);
      const wrong = [...expected].filter((user) => !there.has(user)).length + [...there].filter((user) => !expected.has(user)).length;
      return { place, count: vectors[i].count, wrong };
    });
    const moved = Object.values(vectors[0].regions).reduce((sum, region) => sum + region.likes + region.unlikes, 0);
    return {
      right: rows.every((row) => row.count === expected.size && row.wrong === 0),
      expected: expected.size,
      rows,
      plain: expected.size + this.tapLog.plainError(),
      corrections: moved - this.tapLog.transitions,
    };
  }

  /** Removes all faults from the nodes. */
  tidy() {
    return restore(this.last);
  }
}
