// Writes what an operator would make with nsc into the current folder, by the official library for JWTs.
import { writeFileSync } from "node:fs";
import { createAccount, createOperator, createUser, encodeAccount, encodeOperator, encodeUser, fmtCreds } from "@nats-io/jwt";

const operator = createOperator();
const system = createAccount();
const shop = createAccount();

function account(name, key) {
  return encodeAccount(name, key, { limits: { conn: -1, subs: -1, data: -1, payload: -1 } }, { signer: operator });
}

async function writeCredentials(name, issuer, claims = {}) {
  const key = createUser();
  writeFileSync(`${name}.creds`, fmtCreds(await encodeUser(name, key, issuer, claims), key));
}

await writeCredentials("admin", system);
await writeCredentials("service", shop, { allowed_connection_types: ["STANDARD"] });
await writeCredentials("customer", shop, { pub: { deny: ["secret"] } });
writeFileSync("visitor.jwt", await encodeUser("visitor", createUser(), shop, { bearer_token: true }));
writeFileSync("shop.jwt", await account("shop", shop));
writeFileSync(
  "nats.conf",
  `operator: ${await encodeOperator("operator", operator)}
system_account: ${system.getPublicKey()}
resolver { type: full, dir: "${process.cwd()}/accounts" }
resolver_preload { ${system.getPublicKey()}: ${await account("system", system)} }
authorization { timeout: 60 }
websocket { host: 127.0.0.1, port: -1, no_tls: true, compression: true, jwt_cookie: login, handshake_timeout: 60 }
`,
);
