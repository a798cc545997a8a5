// One run of a scenario: its actions and the verification of its result.
import { tapLogOf } from "./taps.js";
import { heal, restore, tap } from "./control.js";
import { disks, h, timeOfDay } from "./dom.js";
import { poll } from "./polling.js";
import { likersOf } from "./likers.js";
import { id } from "./net.js";
import { colorOf, model, node, nodesOf, placeOf, places } from "./state.js";

const CONVERGE_MS_MAX = 30_000;
const LIKERS_MAX = 20_000;

/** The user pressed Stop. */
export class Stopped extends Error {}

/** Shows the names of regions in their colors, because "us" would otherwise read as a pronoun. */
const highlight = (words) => words.split(/([\w-]+)/).map((word) => (model.regions.includes(word) ? h("b", { className: "region " + colorOf(word), text: word }) : word));

/** One run of one scenario, on its own post. */
export class ScenarioRun {
  constructor(scenario, list) {
    this.post = `${scenario.name}-${timeOfDay(Date.now()).replaceAll(":", "")}-${Math.floor(Math.random() * 1000)}`;
    this.scenario = scenario;
    this.tapLog = tapLogOf(this.post);
    this.list = list;
    this.first = model.regions[0];
    this.last = scenario.siblings ? places().at(-1) : model.regions.at(-1);
    this.stopped = false;
    this.hurried = false;
    /** When the partition was healed, and how long the regions then took to converge, in ms. */
    this.healed = null;
    this.convergedMs = null;
  }

  stop() {
    this.stopped = true;
  }

  /** Skips all remaining pauses. */
  hurry() {
    this.hurried = true;
  }

  check() {
    if (this.stopped) throw new Stopped("stopped");
  }

  /** Shows a caption and runs its action. The action gets a function that sets the explanation below the caption. */
  async step(caption, action) {
    this.check();
    const explanation = h("p");
    const item = h("li", { className: "doing" }, h("h3", {}, ...highlight(caption)), explanation);
    this.list.append(item);
    const explain = (words) => {
      explanation.replaceChildren(...highlight(words));
      item.scrollIntoView({ block: "nearest" });
    };
    explain("");
    try {
      await action(explain);
      item.className = "done";
    } catch (problem) {
      item.className = "failed";
      if (!(problem instanceof Stopped)) explain(problem.message);
      throw problem;
    }
    await this.pause(this.healed ? 0 : 500);
  }

  /** Heals the partition without pausing for the viewer, because the convergence time is measured from here. */
  heal(caption) {
    return this.step(caption, () => this.reconnect());
  }

  reconnect() {
    this.healed = Date.now();
    return heal(this.last);
  }

  /** Ends the run if its partition is gone, because the narration would no longer be true. */
  async requirePartition() {
    const { links } = await node[this.last].get("/v1/admin/links");
    const isPartitioned = Object.values(links).flat().some((fault) => fault.state === "partitioned");
    if (!isPartitioned) throw new Error("the partition was healed early, for example from another tab");
  }

  watch(caption, ms) {
    return this.step(caption, () => this.pause(ms));
  }

  async pause(ms) {
    const end = Date.now() + ms;
    while (Date.now() < end && !this.hurried) {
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

  /** Runs a step with one like, and shows which node wrote it and how durable it is. */
  likeAndReport(caption, place, user) {
    return this.step(caption, async (explain) => {
      const response = await this.like(place, user);
      explain(`Written by ${placeOf(response.version)}, on ${disks(response.durability)}.`);
    });
  }

  async likes(place, users) {
    for (const user of users) await this.like(place, user);
  }

  /** A tap that must not be acknowledged. */
  async rejected(place, user) {
    try {
      await this.like(place, user);
    } catch {
      return;
    }
    throw new Error("it was acknowledged");
  }

  /** Sends random taps of a group of people to all regions, for a while. */
  async load(people, ms) {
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

  /** Reads a region's count. */
  async count(region) {
    return (await node[region].get(`/v1/posts/${id(this.post)}/vector`)).count;
  }

  async vectors() {
    return Promise.all(places().map((place) => node[place].get(`/v1/posts/${id(this.post)}/vector`)));
  }

  /** Waits until all regions have the same counter entries, and the count that follows from this page's taps. */
  converge(quietly) {
    const until = async () => {
      const begun = Date.now();
      while (true) {
        this.check();
        const vectors = await this.vectors();
        const same = new Set(vectors.map((vector) => JSON.stringify(vector.regions))).size === 1;
        if (same && vectors[0].count === this.tapLog.likers().size) break;
        if (Date.now() - begun > CONVERGE_MS_MAX) throw new Error("not within 30 s");
        await new Promise((go) => setTimeout(go, 60));
      }
      this.convergedMs = this.healed ? Date.now() - this.healed : null;
      await poll();
    };
    return quietly ? until() : this.step("All regions converge", until);
  }

  async ready(place) {
    for (let tries = 0; tries < 300; tries++) {
      this.check();
      const all = await Promise.all(nodesOf(place).map((name) => node[name].get("/v1/admin/status")));
      if (all.every((status) => status.ready)) return poll(place);
      await new Promise((go) => setTimeout(go, 100));
    }
    throw new Error("not within 30 s");
  }

  /** Compares the count and the likers of every node with this page's taps. */
  async evaluate() {
    const expected = this.tapLog.likers();
    const vectors = await this.vectors();
    const lists = await Promise.all(places().map((place) => likersOf(place, this.post, LIKERS_MAX)));
    const rows = places().map((place, i) => {
      const there = new Set(lists[i].users);
      const wrong = [...expected].filter((user) => !there.has(user)).length + [...there].filter((user) => !expected.has(user)).length;
      return { place, count: vectors[i].count, wrong };
    });
    const moved = Object.values(vectors[0].regions).reduce((sum, region) => sum + region.likes + region.unlikes, 0);
    return {
      passed: rows.every((row) => row.count === expected.size && row.wrong === 0),
      expected: expected.size,
      rows,
      plain: expected.size + this.tapLog.plainError(),
      corrections: moved - this.tapLog.transitions,
    };
  }

  /** Removes all faults from the nodes. */
  cleanUp() {
    return restore(this.last);
  }
}
