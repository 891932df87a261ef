// Runs in the browser, and posts what it has seen to the web server that it came from.
import { credsAuthenticator, headers, wsconnect } from "@nats-io/nats-core";

const timeout = 60_000;
const { url, customer, service, visitor } = await (await fetch("/settings")).json();

function connect(credentials) {
  const authenticator = credentials && credsAuthenticator(new TextEncoder().encode(credentials));
  return wsconnect({ servers: url, authenticator, timeout, reconnect: false });
}

/** The name that the server knows the user by, or why it has refused. */
async function signIn(credentials) {
  try {
    const nc = await connect(credentials);
    const info = await nc.request("$SYS.REQ.USER.INFO", "", { timeout });
    await nc.close();
    return info.json().data.user_name;
  } catch (error) {
    return error.name;
  }
}

async function exchange(nc) {
  const large = Array.from({ length: 40_000 }, (_, i) => i).join(); // many frames, also when it is compressed
  const sent = headers();
  sent.set("Sort", "green");
  const messages = nc.subscribe("news.*")[Symbol.asyncIterator]();
  nc.publish("news.tea", "Grüße", { headers: sent });
  nc.publish("news.all", large);
  const first = (await messages.next()).value;
  const second = (await messages.next()).value;
  return { message: [first.subject, first.headers.get("Sort"), first.string()], isLargeWhole: second.string() === large };
}

async function look() {
  const nc = await connect(customer);
  const seen = await exchange(nc);
  seen.answer = (await nc.request("price", "tea", { timeout })).string();
  seen.forbidden = await nc.request("secret", "", { timeout }).catch((error) => error.message);
  await nc.close();
  seen.withCredentials = await signIn(customer);
  seen.withThoseForTcp = await signIn(service);
  seen.withNothing = await signIn();
  document.cookie = `login=${visitor}`;
  seen.withCookie = await signIn();
  return seen;
}

const seen = await look().catch((error) => ({ failure: error.stack }));
await fetch("/seen", { method: "POST", body: JSON.stringify(seen) });
