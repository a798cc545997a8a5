// Starts scenarios, and shows their narration and their verified result.
import { beginCommandList, heal } from "./control.js";
import { attribute, fill, h, duration, number, plural, signed, table, text } from "./dom.js";
import { partitionedNodes } from "./links.js";
import { poll } from "./polling.js";
import { ScenarioRun, Stopped } from "./scenario-run.js";
import { SCENARIOS, TOUR } from "./scenarios.js";
import { changed, choose, hasSiblings, model, places, snapshot } from "./state.js";

const primary = h("button", { type: "button", id: "partition", className: "strong large", onclick: onPrimaryClick });
const more = h("button", { type: "button", id: "more", className: "large", text: "More scenarios", ariaExpanded: "false", onclick: () => showMenu(menu.hidden) });
const menu = h("div", { className: "menu", hidden: true });
const title = h("h2", { className: "push" });
const steps = h("ol", { className: "steps", ariaLive: "polite" });
const outcome = h("div", { className: "outcome", role: "status", hidden: true });
const close = h("button", { type: "button", className: "quiet", text: "Close", onclick: dismiss });
const story = h("section", { className: "story", ariaLabel: "Scenario", hidden: true }, h("div", { className: "row" }, title, close), steps, outcome);
/** The run in progress. */
let playing = null;

const canPlay = (scenario) => (scenario.siblings ? hasSiblings() : model.regions.length > 1);

export function makePlayer() {
  menu.append(
    ...SCENARIOS.map((scenario) =>
      h(
        "div",
        { className: "scenario" },
        h("button", { type: "button", "data-scenario": scenario.name, text: scenario.title, disabled: !canPlay(scenario), onclick: () => play(scenario) }),
        h("p", { className: "muted", text: scenario.about }),
      ),
    ),
  );
  return { controls: h("div", {}, h("div", { className: "actions" }, primary, more), menu), story };
}

/** The first click changes what the button does, so the second half of a double click would undo it. */
function onPrimaryClick(event) {
  if (event.detail < 2) primaryAction(snapshot())[1]();
}

const hasPartition = (now) => model.partitions.size > 0 || partitionedNodes(now).length > 0;
const healAll = () => Promise.allSettled(places().map(heal));

/** Returns the label and the action of the main button. One element serves all states, so that it keeps the focus. */
function primaryAction(now) {
  if (playing?.scenario === TOUR) return playing.healed ? ["Healing\u2026", () => {}] : ["Heal now", () => playing.hurry()];
  if (playing) return ["Stop the scenario", () => playing.stop()];
  if (places().every((place) => now.of[place].down)) return ["Partition a region", null];
  if (hasPartition(now)) return ["Heal the partition", healAll];
  return ["Partition a region", canPlay(TOUR) ? () => play(TOUR) : null];
}

export function showPlayer(now) {
  const [label, action] = primaryAction(now);
  text(primary, label);
  primary.disabled = !action;
  more.disabled = close.hidden = Boolean(playing);
}

function showMenu(isOpen) {
  menu.hidden = !isOpen;
  attribute(more, "aria-expanded", isOpen);
}

function dismiss() {
  story.hidden = true;
  primary.focus();
}

async function play(scenario) {
  const run = new ScenarioRun(scenario, steps);
  playing = run;
  showMenu(false);
  primary.disabled = false;
  primary.focus();
  steps.replaceChildren();
  outcome.hidden = true;
  story.hidden = false;
  text(title, scenario.title);
  choose({ post: run.post, from: "all" });
  await poll();
  if (hasPartition(snapshot())) await healAll();
  const endCommandList = beginCommandList();
  try {
    await scenario.play(run);
    showResult(run, await run.evaluate());
  } catch (problem) {
    if (!(problem instanceof Stopped)) showOutcome(h("p", { className: "judgment bad", text: "No result: " + problem.message }));
  } finally {
    endCommandList();
    await run.cleanUp();
    playing = null;
    changed();
  }
}

function showOutcome(...children) {
  outcome.hidden = false;
  outcome.replaceChildren(...children);
  outcome.scrollIntoView({ block: "nearest" });
}

function showResult(run, { passed, expected, rows, plain, corrections }) {
  const error = (count) => (count === expected ? "exact" : `${number(Math.abs(count - expected))} too ${count > expected ? "many" : "few"}`);
  const tile = (kind, name, count, remark) => h("div", { className: "tile " + kind }, h("span", { text: name }), " ", h("b", { text: number(count) }), " ", h("span", { text: remark }));
  const { count } = rows.find((row) => row.count !== expected) ?? rows[0];
  const checks = table("~The count and the list of users in each place", ["Read from", "Count", "Error", "Wrong users"]);
  fill(checks.body, rows.map((row) => [row.place, number(row.count), signed(row.count - expected), number(row.wrong)]));
  const converged = run.convergedMs ? ` and converged ${duration(run.convergedMs)} after healing` : "";
  const method = `This page sent ${plural(run.tapLog.taps, "tap")} and kept its own list of them. The regions made ${plural(corrections, "correction")}${converged}.`;
  const judgment = passed ? `Verified: every region lists exactly the ${plural(expected, "user")} who like the post` : "Failed: a count or a list of users is wrong";
  showOutcome(
    h(
      "div",
      { className: "tiles" },
      tile(passed ? "good" : "bad", "Likewise counts", count, error(count)),
      tile("", "A plain PN-counter would say", plain, error(plain) + (plain === expected ? "" : ", forever")),
    ),
    h("details", { open: !passed }, h("summary", { className: "judgment " + (passed ? "" : "bad"), text: judgment }), h("p", { className: "muted", text: method }), checks.element),
  );
}
