// The panel for injecting faults into links, clocks and disks.
import { commands, partition, heal, setClock, setDisk, setLinks } from "./control.js";
import { copyButtons, h, text } from "./dom.js";
import { entryOf, hasSiblings, model, nodesOf, USERS } from "./state.js";

let panel;
let open = null;

/** Creates the panel, which the caller adds to the container of the buttons that open it. */
export function makeFaults() {
  panel = h("div", { className: "panel", hidden: true, role: "dialog" });
  addEventListener("keydown", (event) => {
    if (event.key === "Escape" && open) close();
  });
  addEventListener("pointerdown", (event) => {
    if (open && !panel.contains(event.target) && !open.by.contains(event.target)) close();
  });
  return panel;
}

/** Opens the panel at a button, or closes it if it is already open there. */
export function showFaults(key, content, by) {
  if (open?.key === key) return close();
  open = { key, by };
  panel.replaceChildren(...content);
  panel.setAttribute("aria-label", "Faults: " + key);
  panel.hidden = false;
  const box = panel.offsetParent.getBoundingClientRect();
  const at = by.getBoundingClientRect();
  const x = at.left + at.width / 2 - box.left - panel.offsetWidth / 2;
  const below = at.bottom - box.top + 6;
  panel.style.left = Math.max(4, Math.min(box.width - panel.offsetWidth - 4, x)) + "px";
  panel.style.top = (below + panel.offsetHeight > box.height ? Math.max(4, at.top - box.top - panel.offsetHeight - 6) : below) + "px";
  panel.querySelector("button, input")?.focus();
}

function close() {
  panel.hidden = true;
  open.by.focus();
  open = null;
}

function choices(label, ...buttons) {
  return h("div", { className: "choices" }, h("span", { text: label }), ...buttons);
}

export function faultsBetween(a, b) {
  const errorLine = h("p", { className: "bad", role: "alert" });
  const short = h("input", { type: "checkbox", checked: true });
  let last = { direction: "both", state: "partitioned", for_ms: 10_000 };
  const put = (fault) => {
    last = short.checked ? { ...fault, for_ms: 10_000 } : fault;
    setLinks(a, [b], last).then(close, (problem) => text(errorLine, problem.message));
  };
  const button = (name, fault) => h("button", { type: "button", text: name, onclick: () => put({ direction: "both", state: "open", ...fault }) });
  const command = () => commands.link(a, b, short.checked ? { ...last, for_ms: 10_000 } : { ...last, for_ms: undefined });
  return [
    h("h3", { text: `${a} \u2194 ${b}` }),
    choices(
      "Partition",
      button("both ways", { state: "partitioned" }),
      button(`${a} \u2192 ${b}`, { state: "partitioned", direction: "out" }),
      button(`${b} \u2192 ${a}`, { state: "partitioned", direction: "in" }),
    ),
    choices("Delay", button("80 ms", { delay_ms: 80 }), button("400 ms", { delay_ms: 400 }), button("2 s", { delay_ms: 2000 })),
    choices("Loss", button("5 %", { loss: 0.05 }), button("30 %", { loss: 0.3 })),
    h("label", { className: "check" }, short, "heal automatically after 10 s"),
    choices(
      "",
      h("button", { type: "button", className: "strong", text: "Heal", onclick: () => setLinks(a, [b], null).then(close, (p) => text(errorLine, p.message)) }),
      copyButtons(() => command().curl, () => command().cli),
    ),
    errorLine,
  ];
}

export function faultsOf(region) {
  const errorLine = h("p", { className: "bad", role: "alert" });
  const button = (name, action) =>
    h("button", { type: "button", text: name, onclick: () => action().then(close, (problem) => text(errorLine, problem.message)) });
  const partitionChoices = (label, place) =>
    choices(label, button("partition", () => partition(place)), button("for 10 s", () => partition(place, 10_000)), button("heal", () => heal(place)));
  const entry = entryOf(region);
  return [
    h("h3", { text: region }),
    model.regions.length > 1 ? partitionChoices(hasSiblings() ? "Region" : "Links", region) : "",
    ...(hasSiblings() ? [...nodesOf(region).map((name) => partitionChoices(name, name)), h("h3", { className: "below", text: "Only " + entry })] : []),
    choices("Clock", button("+5 min", () => setClock(entry, 300_000)), button("\u22125 min", () => setClock(entry, -300_000)), button("correct", () => setClock(entry, 0))),
    choices(
      "Disk",
      button("slow", () => setDisk(entry, { fsync_delay_ms: 250 })),
      button("failing", () => setDisk(entry, { fail: true })),
      button("healthy", () => setDisk(entry, {})),
    ),
    choices("Like", copyButtons(() => commands.tap(region, model.post, USERS[0], true).curl, () => commands.tap(region, model.post, USERS[0], true).cli)),
    errorLine,
  ];
}
