// The load generator: sends taps of simulated users to the current post, at a chosen rate.
import { tapLogOf } from "./taps.js";
import { tap } from "./control.js";
import { h, number, plural, text } from "./dom.js";
import { changed, model, places } from "./state.js";

const USERS = 200;
/** More parallel taps would only wait for the browser's connections. */
const IN_FLIGHT_MAX = 5;
const SLIDERS = [
  { name: "rate", label: "Taps per second", min: 0, max: 50, value: 0, unit: "/s" },
  { name: "skew", label: "Bias to a few users", min: 0, max: 100, value: 50, unit: " %", title: "0: all users tap equally often; 100: a few users make most taps" },
  { name: "unlikes", label: "Unlikes", min: 0, max: 100, value: 20, unit: " %" },
  { name: "both", label: "Multi-region users", min: 0, max: 100, value: 30, unit: " %", title: "Users who tap in all regions, not only in one" },
];

const wanted = {};
let statusLine;
let inFlight = 0;
let due = 0;
let last = performance.now();
let failed = "";

export function makeLoad() {
  statusLine = h("p", { className: "muted", role: "status" });
  const sliders = SLIDERS.map(({ name, label, min, max, value, unit, title }) => {
    wanted[name] = value;
    const shown = h("output", { text: value + unit });
    const slider = h("input", {
      type: "range",
      id: "load-" + name,
      min,
      max,
      value,
      oninput: () => {
        wanted[name] = Number(slider.value);
        text(shown, slider.value + unit);
      },
    });
    return h("div", { className: "slider", title: title ?? "" }, h("label", { htmlFor: "load-" + name, text: label }), slider, shown);
  });
  setInterval(tick, 50);
  return h(
    "div",
    { className: "load" },
    ...sliders,
    h("div", { className: "choices" }, h("button", { type: "button", text: "Stop", onclick: () => stop(sliders[0]) })),
    statusLine,
  );
}

function stop(slider) {
  const input = slider.querySelector("input");
  input.value = 0;
  input.dispatchEvent(new Event("input"));
}

function tick() {
  const now = performance.now();
  const seconds = Math.min(0.2, (now - last) / 1000);
  last = now;
  if (document.visibilityState !== "visible" || places().length === 0) return;
  due = Math.min(wanted.rate, due + wanted.rate * seconds);
  while (due >= 1 && inFlight < IN_FLIGHT_MAX) {
    due--;
    sendTap();
  }
}

function sendTap() {
  // A larger skew picks the first people more often.
  const user = Math.floor(USERS * Math.random() ** (1 + wanted.skew / 12));
  const anywhere = (user * 37) % 100 < wanted.both;
  const at = anywhere ? Math.floor(Math.random() * places().length) : user % places().length;
  inFlight++;
  tap(places()[at], model.post, "load-" + user, Math.random() * 100 >= wanted.unlikes)
    .then(() => (failed = ""), (problem) => (failed = problem.message))
    .finally(() => {
      inFlight--;
      changed();
    });
}

export function showLoad() {
  const tapLog = tapLogOf(model.post);
  const lost = tapLog.rejected + tapLog.unknown;
  text(
    statusLine,
    tapLog.taps === 0 && lost === 0
      ? `The taps go to ${model.post}, from ${USERS} users named load-0 and so on.`
      : `${plural(tapLog.taps, "tap")} on ${model.post} acknowledged by this page, ${number(tapLog.rejected)} rejected, ${number(tapLog.unknown)} without a response.${failed ? " Last: " + failed : ""}`,
  );
}
