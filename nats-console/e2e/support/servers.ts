import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { connect } from '@nats-io/transport-node';
import { expect } from '@playwright/test';

const repository = resolve(import.meta.dirname, '../../..');
const command = process.env.NATS_SERVER_COMMAND ?? `"${join(repository, 'nats-server')}"`;
const startup = { timeout: 180_000, intervals: [100] };

/** MQTT leaves streams in its account. */
const DEVICES = 'DEVICES { jetstream: enabled, users: [ { user: device, password: device } ] }';

/** The accounts and users of the sample, as configuration text. */
export const accounts = `${readFileSync(join(repository, 'samples/console/src/main/resources/accounts.conf'), 'utf8').replace('accounts {', `accounts { ${DEVICES}`)}
authorization { timeout: 60 }`;

export interface Server {
  consoleUrl: string;
  natsUrl: string;
  /** Suspends the process, whose connections stay open. */
  freeze(): void;
  thaw(): void;
  /** Lets the process shut down in order, and keeps its files until `stop`. */
  shutDown(): Promise<void>;
  /** Kills the process, and deletes its files. */
  stop(): Promise<void>;
}

/**
 * Starts a server on random ports of 127.0.0.1. The configuration gets a `console` block unless it has one, and can
 * use a temporary directory as `store_dir: $STORE`.
 */
export async function startServer(config: string): Promise<Server> {
  const directory = mkdtempSync(join(tmpdir(), 'nats-console-'));
  const file = join(directory, 'nats.conf');
  const consoleBlock = /^\s*console\b/m.test(config) ? '' : 'console { listen: "127.0.0.1:-1" }';
  const store = config.includes('$STORE') ? `STORE: "${directory}"` : '';
  writeFileSync(
    file,
    ['listen: "127.0.0.1:-1"', `ports_file_dir: "${directory}"`, store, consoleBlock, config].join('\n'),
  );

  const child = spawn(`exec ${command} -c "${file}" 2>&1`, { shell: true });
  const closed = once(child, 'close');
  const kill = () => child.kill('SIGKILL');
  process.once('exit', kill);
  let log = '';
  child.stdout.on('data', (text) => {
    log += text;
  });
  const stop = async () => {
    process.off('exit', kill);
    kill();
    await closed;
    rmSync(directory, { recursive: true, force: true });
  };

  try {
    await expect(() => child.exitCode ?? readUrls(directory)).toPass(startup);
    return {
      ...readUrls(directory),
      stop,
      freeze: () => child.kill('SIGSTOP'),
      thaw: () => child.kill('SIGCONT'),
      async shutDown() {
        child.kill('SIGTERM');
        await closed;
      },
    };
  } catch (cause) {
    await stop();
    throw new Error(`The server did not start with a console:\n${log}`, { cause });
  }
}

/** Starts the JetStream cluster `east-1` to `east-3`, and waits until it can place three replicas. */
export async function startCluster(mqttPort?: number): Promise<[Server, Server, Server]> {
  const ports = await Promise.all([freePort(), freePort(), freePort()]);
  const routes = ports.map((port) => `"nats://127.0.0.1:${port}"`);
  const start = (index: number) =>
    startServer(`
      server_name: east-${index + 1}
      jetstream { store_dir: $STORE, max_file_store: 1GB, max_memory_store: 256MB }
      cluster { name: east, listen: "127.0.0.1:${ports[index]}", routes: [${routes}] }
      ${mqttPort && index === 0 ? `mqtt { listen: "127.0.0.1:${mqttPort}" }` : ''}
      ${accounts}`);
  const servers = await Promise.all([start(0), start(1), start(2)]);
  await awaitJetStream(servers[0]);
  return servers;
}

export async function freePort(): Promise<number> {
  const socket = createServer().listen(0, '127.0.0.1');
  await once(socket, 'listening');
  const { port } = socket.address() as AddressInfo;
  await once(socket.close(), 'close');
  return port;
}

function readUrls(directory: string) {
  const name = readdirSync(directory).find((each) => each.endsWith('.ports'));
  if (!name) throw new Error(`There is no ports file in ${directory}`);
  const ports: { console: [string]; nats: [string] } = JSON.parse(readFileSync(join(directory, name), 'utf8'));
  return { consoleUrl: ports.console[0], natsUrl: ports.nats[0] };
}

async function awaitJetStream(server: Server) {
  const nats = await connect({ servers: server.natsUrl, user: 'app', pass: 'app' });
  await expect(async () => {
    const config = JSON.stringify({ name: 'READY', num_replicas: 3 });
    const response = await nats.request('$JS.API.STREAM.CREATE.READY', config, { timeout: 3000 });
    expect(response.json()).not.toHaveProperty('error');
  }).toPass(startup);
  await nats.request('$JS.API.STREAM.DELETE.READY', '', { timeout: 30_000 });
  await nats.close();
}
