// The port that served the page decides its mode. Only the modules of that mode are loaded.
import { h } from "./dom.js";

const { mode } = document.documentElement.dataset;
try {
  const page = await import({ cells: "./cells.js", development: "./development.js", gateway: "./gateway.js", operator: "./operator.js", runbooks: "./runbooks.js" }[mode]);
  await page.main();
} catch (problem) {
  document.body.append(h("p", { className: "bad notice", role: "alert", text: "The console cannot start: " + problem.message }));
}
