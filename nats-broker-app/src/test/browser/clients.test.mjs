// The official JavaScript client, in Node.js and in a browser, against a server in operator mode. Started by .ci/check-browser.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { connect, credsAuthenticator } from "@nats-io/transport-node";
import { runInChromium } from "./chromium.mjs";

const timeout = 60_000;
const read = (file) => readFileSync(file, "utf8");
const ports = JSON.parse(read(process.env.NATS_PORTS_FILE));

async function signIn(context, user) {
  const authenticator = credsAuthenticator(readFileSync(`${user}.creds`));
  const nc = await connect({ servers: ports.nats[0], authenticator, timeout, reconnect: false });
  context.after(() => nc.close());
  return nc;
}

async function signInToShop(context) {
  const admin = await signIn(context, "admin");
  const answer = await admin.request("$SYS.REQ.CLAIMS.UPDATE", read("shop.jwt"), { timeout });
  assert.equal(answer.json().data?.code, 200, answer.string());
  return signIn(context, "service");
}

test("Node.js signs in with a credentials file", async (context) => {
  const nc = await signInToShop(context);

  const { data } = (await nc.request("$SYS.REQ.USER.INFO", "", { timeout })).json();

  assert.deepEqual([data.account_name, data.user_name], ["shop", "service"]);
});

test("a browser signs in, publishes, subscribes and asks by WebSocket", async (context) => {
  const nc = await signInToShop(context);
  nc.subscribe("price", { callback: (_, request) => request.respond(`${request.string()} costs 3`) });
  await nc.flush();

  const seen = await runInChromium("page.mjs", {
    url: ports.websocket[0],
    customer: read("customer.creds"),
    service: read("service.creds"),
    visitor: read("visitor.jwt"),
  });

  assert.deepEqual(seen, {
    message: ["news.tea", "green", "Grüße"],
    isLargeWhole: true,
    answer: "tea costs 3",
    forbidden: 'Permissions Violation for Publish to "secret"',
    withCredentials: "customer",
    withThoseForTcp: "AuthorizationError",
    withNothing: "AuthorizationError",
    withCookie: "visitor",
  });
});
