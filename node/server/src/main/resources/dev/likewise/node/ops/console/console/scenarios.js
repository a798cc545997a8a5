// Scenarios with a verified result. The expected result comes from this page's acknowledged taps, never from a node.
import { partition, setClock, setDisk } from "./control.js";
import { duration, list, plural } from "./dom.js";
import { poll } from "./polling.js";
import { model, nodesOf, regionOf, USERS } from "./state.js";

/** The time to read one step of the tour. */
const READING_MS = 3000;

/** The scenario of the main button. Every number in its narration is read from a region, or follows from the taps. */
export const TOUR = {
  name: "partition",
  title: "A partition, step by step",
  async play(s) {
    const others = model.regions.filter((region) => region !== s.last);
    const counts = async () => {
      await s.requirePartition();
      return `${s.first} counts ${await s.count(s.first)} and ${s.last} counts ${await s.count(s.last)}`;
    };
    await s.step(`Region ${s.last} loses its connection`, async (explain) => {
      await Promise.all(Array.from({ length: 10 }, (_, i) => s.like(s.first, "early-" + i)));
      await s.converge(true);
      explain(`A new post has ${plural(await s.count(s.last), "like")} in every region. Now ${s.last} can no longer reach ${list(others)}.`);
      await s.pause(600);
      // The partition ends by itself if this page is closed.
      await partition(s.last, 120_000);
      await s.pause(1500);
    });
    await s.step("The counts diverge", async (explain) => {
      explain("Users keep liking the post on both sides.");
      for (let i = 0; i < 12; i++) {
        await s.like(i % 4 === 1 ? s.last : others[i % others.length], "late-" + i);
        await s.pause(300);
      }
      explain(`Each side sees only the likes that it accepted: ${await counts()}.`);
      await s.pause(READING_MS / 2);
    });
    await s.step("Some users are counted twice", async (explain) => {
      const retry = `${list(USERS)} like the post in ${s.first} and again in ${s.last}, as a phone does when it retries.`;
      explain(retry);
      for (const user of USERS) {
        await s.like(s.first, user);
        await s.like(s.last, user);
        await s.pause(400);
      }
      await poll();
      explain(`${retry} Neither side can tell, so ${await counts()}.`);
      await s.pause(READING_MS * 1.5);
    });
    await s.step("The partition heals, and the counts converge", async (explain) => {
      await s.reconnect();
      await s.converge(true);
      const { plain, rows } = await s.evaluate();
      explain(`Merged, the counters add up to ${plain}. But the regions also exchange who likes the post, so they find and retract ${plural(plain - rows[0].count, "double count")}. After ${duration(s.convergedMs)}, they all count ${rows[0].count}.`);
    });
  },
};

/** In each scenario, `first` and `last` are regions. `last` gets the faults; with `siblings` it is a node. */
export const SCENARIOS = [
  {
    name: "double-tap",
    title: "Double tap",
    about: "One user taps on two phones, on both sides of a network partition. The user is counted twice during the partition, and once afterward.",
    async play(s) {
      await s.step(`Three users like the post, in ${s.first}`, () => s.likes(s.first, ["p1", "p2", "p3"]));
      await s.converge();
      await s.step(`${s.last} is partitioned`, () => partition(s.last));
      await s.step(`ana likes it in ${s.first}, sees nothing happen, and likes it again in ${s.last}`, async () => {
        await s.like(s.first, "ana");
        await s.like(s.last, "ana");
      });
      await s.step(`ben likes it in ${s.last} only`, () => s.like(s.last, "ben"));
      await s.watch("Each side shows the taps that it has, so the counts differ", 2500);
      await s.heal("The partition heals");
      await s.converge();
    },
  },
  {
    name: "node",
    title: "Isolated node",
    about: "A region continues without one of its nodes. Each response states whether the tap is on two disks or on one. Requires dev --nodes 2.",
    siblings: true,
    async play(s) {
      const [sibling] = nodesOf(regionOf(s.last));
      await s.likeAndReport(`ana likes the post at ${s.last}`, s.last, "ana");
      await s.step(`${s.last} is partitioned from all other nodes`, () => partition(s.last));
      await s.likeAndReport(`ben likes it at ${s.last}`, s.last, "ben");
      await s.likeAndReport(`ben likes it again at ${sibling}`, sibling, "ben");
      await s.watch("Both nodes have counted ben", 1500);
      await s.heal("The node reconnects");
      await s.converge();
    },
  },
  {
    name: "unlike-race",
    title: "Unlike race",
    about: "Both sides of a partition remove the same like. A simple counter would subtract it twice.",
    async play(s) {
      await s.step(`ana, ben and cy like the post, in ${s.first}`, () => s.likes(s.first, ["ana", "ben", "cy"]));
      await s.converge();
      await s.step(`${s.last} is partitioned`, () => partition(s.last));
      await s.step(`ana unlikes it, in ${s.first} and in ${s.last}`, async () => {
        await s.unlike(s.first, "ana");
        await s.unlike(s.last, "ana");
      });
      await s.step(`ben unlikes in ${s.last}, then likes again in ${s.first}`, async () => {
        await s.unlike(s.last, "ben");
        await s.like(s.first, "ben");
      });
      await s.watch("Each side counts its own taps", 2000);
      await s.heal("The partition heals");
      await s.converge();
    },
  },
  {
    name: "load",
    title: "Partition under load",
    about: "Forty users like and unlike in all regions for eight seconds, on both sides of a partition.",
    async play(s) {
      const load = s.load(40, 8000);
      await s.watch("Taps in all regions", 2000);
      await s.step(`${s.last} is partitioned; taps continue`, () => partition(s.last));
      await s.watch("The same users tap on both sides", 4000);
      await s.heal("The partition heals, and taps continue");
      await s.step("The last taps are acknowledged", () => load);
      await s.converge();
    },
  },
  {
    name: "clock",
    title: "Wrong clock",
    about: "The clock of one region is five minutes ahead. Its taps win over later ones, the counts stay exact, and the other regions do not follow this clock.",
    async play(s) {
      await s.step(`${s.last}'s clock is set five minutes ahead`, () => setClock(s.last, 300_000));
      await s.step(`ana likes the post there, then unlikes it in ${s.first}`, async () => {
        await s.like(s.last, "ana");
        await s.converge(true);
        await s.unlike(s.first, "ana");
      });
      await s.step(`ben likes it in ${s.first}`, () => s.like(s.first, "ben"));
      await s.converge();
      await s.step(`${s.last}'s clock is corrected`, () => setClock(s.last, 0));
      await s.step(`${s.last} accepts writes again`, () => s.ready(s.last));
    },
  },
  {
    name: "disk",
    title: "Failing disk",
    about: "The disks of one region fail. The region acknowledges no taps, the others continue, and it recovers automatically.",
    async play(s) {
      await s.step(`ana likes the post in ${s.last}`, () => s.like(s.last, "ana"));
      await s.step(`${s.last}'s disk fails`, () => setDisk(s.last, { fail: true }));
      await s.step(`ben taps there, and the tap is rejected`, () => s.rejected(s.last, "ben"));
      await s.step(`ben tries again, in ${s.first}`, () => s.like(s.first, "ben"));
      await s.watch(`${s.last} serves reads and rejects writes`, 1500);
      await s.step("The disk works again", () => setDisk(s.last, {}));
      await s.step(`${s.last} accepts writes again`, () => s.ready(s.last));
      await s.step("cy likes it there", () => s.like(s.last, "cy"));
      await s.converge();
    },
  },
];
