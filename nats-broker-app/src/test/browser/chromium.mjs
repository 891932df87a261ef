// Has a headless Chromium run a script.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { openSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { buildSync } from "esbuild";

const PATIENCE_MILLIS = 120_000;
const FLAGS = [
  "--headless",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--password-store=basic", // else cookies wait for the desktop's key ring
  `--user-data-dir=${process.cwd()}/profile`,
  ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
];

/** A web server for the script, which emits `seen` with what the script posts. */
async function serve(script, settings) {
  const bundle = buildSync({ entryPoints: [script], bundle: true, format: "esm", write: false }).outputFiles[0].text;
  const files = {
    "/": ["text/html", '<!doctype html><script type="module" src="/script"></script>'],
    "/script": ["text/javascript", bundle],
    "/settings": ["application/json", JSON.stringify(settings)],
  };
  const web = createServer(async (request, response) => {
    if (request.url === "/seen") web.emit("seen", await json(request));
    const [type, body] = files[request.url] ?? ["text/plain", ""];
    response.writeHead(200, { "Content-Type": type }).end(body);
  });
  await once(web.listen(0, "127.0.0.1"), "listening");
  return web;
}

/** What the script posts to `/seen`; it finds the settings at `/settings`. */
export async function runInChromium(script, settings) {
  const web = await serve(script, settings);
  const browser = spawn("chromium", [...FLAGS, `http://127.0.0.1:${web.address().port}/`], {
    detached: true, // a process group, so that no child of it outlives the test
    stdio: ["ignore", "ignore", openSync("browser.log", "w")],
  });
  const ended = once(browser, "exit");
  try {
    const [seen] = await Promise.race([
      once(web, "seen", { signal: AbortSignal.timeout(PATIENCE_MILLIS) }),
      ended.then(([status]) => Promise.reject(new Error(`Chromium ended with ${status} before the page was done: see its log`))),
    ]);
    return seen;
  } finally {
    web.close().closeAllConnections();
    if (browser.exitCode === null && browser.signalCode === null) process.kill(-browser.pid, "SIGKILL");
    await ended;
  }
}
