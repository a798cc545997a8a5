#!/usr/bin/env node
// Regenerates the screenshots in this directory from `./likewise dev`. See README.md.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";

const here = (name) => fileURLToPath(new URL(name, import.meta.url));
const LIKEWISE = here("../../likewise");

/** Each scene saves the image of its name, and possibly more. `us` and `ap` are nodes: { http, admin }. */
const SCENES = {
  example: ({ us }) => shoot("example", us.http + "/example", { ready: "[part=liked-by]", height: 600 }),
  comments: ({ us }) => shoot("comments", us.http + "/example", { ready: "two-comment-list article", only: ".sides" }),

  // The sunrise of the example page, with its comments beside it.
  async website({ us }) {
    const page = await open(us.http + "/example", { ready: "two-comment-list article", width: 1000 });
    await page.evaluate(() => {
      const post = document.querySelector("article");
      post.querySelector("svg").setAttribute("viewBox", "64 0 228 180");
      post.querySelector("like-button").outerHTML = `<like-button post="dev-sunrise" likers></like-button>`;
      document.querySelector("main").replaceChildren(post, document.querySelector("two-comment-list"));
    });
    await page.addStyleTag({ content: "main { grid-template-columns: 1fr 1fr; gap: 2rem; padding: 1.5rem } article svg { flex: 1 } article p { flex: none }" });
    await page.click("like-button button");
    await page.waitForSelector("like-button [aria-pressed=true]");
    await page.mouse.move(0, 0);
    await sleep(2500);
    await save("website", page.locator("main"));
    await page.close();
  },

  async moderation({ us }) {
    const send = (user, path, body) =>
      fetch(`${us.http}/v1/posts/${path}`, { method: "POST", headers: { "X-User-Id": user, "Content-Type": "application/json" }, body: JSON.stringify(body) });
    const comment = async (user, post, body) => (await (await send(user, `${post}/comments`, body)).json()).id;
    const parent = await comment("cy", "dev-lunch", { text: "I made this last night, and my kids loved it." });
    const reply = await comment("dev-user-4", "dev-lunch", { text: "Then they have no taste, just like you.", parent });
    await send("cy", `dev-lunch/comments/${reply}/reports`, { reason: "Insulting" });
    for (let i = 0; i < 30; i++) await comment(`dev-user-${30 + i}`, i < 4 ? `post-${i}` : "dev-cats", { text: "Cheap watches, today only! https://watches.example" });
    const page = await open(us.http + "/example#moderation", { ready: "moderation-queue summary", height: 1000 });
    await page.addStyleTag({ content: "moderation-queue { max-width: 52rem; padding: .5rem 1.25rem 1.25rem }" });
    await sleep(1000);
    await save("moderation", page.locator("moderation-queue"));
    await page.close();
  },

  async "first-heart"({ us }) {
    const html = `<!doctype html>
      <style>body { font: 1.25rem system-ui; margin: 2rem }</style>
      <script type="module" src="${us.http}/likewise.js"></script>
      <h1>Sunrise over the harbor</h1>
      <p>We got up at five. It was worth it.</p>
      <like-button post="dev-sunrise"></like-button>`;
    const site = createServer((_, response) => response.setHeader("Content-Type", "text/html").end(html)).unref();
    await once(site.listen(0, "127.0.0.1"), "listening");
    const page = await open(`http://localhost:${site.address().port}/`, { ready: "like-button button", width: 640, height: 220 });
    await page.click("like-button");
    await page.waitForSelector("[aria-pressed=true]");
    await sleep(1500);
    await save("first-heart", page);
    await page.close();
  },

  async console({ us }) {
    const page = await open(us.http, { ready: ".verdict[data-level=healthy]", height: 820 });
    await sleep(25_000);
    await page.click("#partition");
    await page.waitForSelector("text=Neither side can tell");
    await sleep(2500);
    await save("console-partition", page);
    await page.waitForSelector(".tiles");
    await sleep(6000);
    await save("console-converged", page);
    await page.close();
  },

  operator: ({ us }) => shoot("operator", us.admin, { ready: ".summary[data-level=healthy]", waitMs: 45_000, height: 840 }),

  async "operator-failure"({ us, ap }) {
    const fault = (...flags) => ["us", "eu"].forEach((peer) => likewise("fault", peer, ...flags, "--admin", ap.admin));
    fault("--partition");
    await shoot("operator-failure", us.admin, { ready: ".issue", waitMs: 20_000 });
    fault("--heal");
  },

  "api-reference": ({ us }) => shoot("api-reference", us.http + "/docs#/Likes/like", { ready: ".execute", height: 800 }),

  // Needs root and nftables.
  async "chaos-report"() {
    const out = mkdtempSync(join(tmpdir(), "likewise-"));
    likewise("chaos", "--workload", "hot", "--faults", "isolate", "--duration", "25s", "--seed", "3", "--out", join(out, "run"));
    await shoot("chaos-report", `file://${out}/run/report.html`, { ready: "canvas", height: 930 });
    rmSync(out, { recursive: true });
  },
};

const likewise = (...args) => execFileSync(LIKEWISE, args);

/** Opens a page, and waits until the selector `ready` is visible. */
async function open(url, { ready, width = 1280, height = 800 }) {
  const page = await browser.newPage({ viewport: { width, height }, deviceScaleFactor: 1.5, colorScheme: "light" });
  page.setDefaultTimeout(90_000);
  await page.goto(url);
  await page.waitForSelector(ready);
  return page;
}

/** Saves a page or an element, reduced to a palette. */
async function save(name, target) {
  execFileSync("pngquant", ["--force", "--strip", "--nofs", "--output", here(name + ".png"), "-"], { input: await target.screenshot() });
  console.log(name + ".png");
}

/** Opens a page, waits, and saves the window or `only` one element. */
async function shoot(name, url, { waitMs = 2000, only, ...options }) {
  const page = await open(url, options);
  await sleep(waitMs);
  await save(name, only ? page.locator(only) : page);
  await page.close();
}

const wanted = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(SCENES);
const unknown = wanted.find((name) => !SCENES[name]);
if (unknown) throw new Error(`no scene ${unknown} (expected: ${Object.keys(SCENES).join(", ")})`);

const browser = await chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/lib/chromium/chromium-headless-shell",
  args: ["--disable-gpu", "--disable-lcd-text"],
  env: { ...process.env, FONTCONFIG_FILE: here("fonts.conf") },
});
// The operator page shows the node's directory and program. With these options, neither reveals a private path.
const dev = spawn(LIKEWISE, ["dev", "--json", "--port", process.env.PORT ?? "8080"], {
  cwd: "/",
  env: { ...process.env, PATH: here("../..") + ":" + process.env.PATH },
  stdio: ["ignore", "pipe", "inherit"],
});
try {
  const { value: line } = await createInterface(dev.stdout)[Symbol.asyncIterator]().next();
  if (!line) throw new Error("likewise dev did not start");
  const nodes = Object.fromEntries(JSON.parse(line).nodes.map((node) => [node.region, node]));
  // Let the simulated users of dev like the posts first.
  await sleep(15_000);
  for (const name of wanted) await SCENES[name](nodes);
} finally {
  dev.kill();
  await browser.close();
}
