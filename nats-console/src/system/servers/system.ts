import type { Session } from '../../nats';
import { askAll, byName, discover, type ServerId, useCompared } from '../api';
import { type Reading, ratesBetween, type Traffic } from '../traffic';
import { loadLinks, type ServerLink } from './links';
import { clientTraffic, type Varz } from './varz';

export interface Server extends ServerId, Reading {
  varz: Varz;
  rates?: Traffic;
  /** Why it fails its health check, regardless of its streams. */
  problem?: string;
}

export interface MissingServer {
  name: string;
  cluster?: string;
  /**
   * `down`: a member of JetStream's meta group. `unreachable`: its route is lost, and its name may be an address.
   * `silent`: still connected. `left`: only this page remembers it.
   */
  state: 'down' | 'unreachable' | 'silent' | 'left';
  since: number;
}

export interface System {
  servers: Server[];
  missing: MissingServer[];
  links: ServerLink[];
  /** The servers that have responded to only some requests. */
  incomplete: string[];
}

export const MISSING_LABELS = { down: 'Down', unreachable: 'Unreachable', silent: 'No response', left: 'Left' };

/** A server may have been removed on purpose. */
const REMEMBER_MILLIS = 15 * 60_000;

export const useSystem = () => useCompared('system', loadSystem);

export const isMetaLeader = ({ name, varz }: Server) => varz.jetstream?.meta?.leader === name;

async function loadSystem(session: Session, previous?: System): Promise<System> {
  const ids = await discover(session);
  const [varz, health, { links, lost, silent }] = await Promise.all([
    askAll<Varz>(session, ids, 'VARZ'),
    askAll<{ error?: string }>(session, ids, 'HEALTHZ', { 'js-server-only': true }),
    loadLinks(session, ids, previous?.links),
  ]);
  const servers = varz.answers.map(({ server: { id, name, cluster }, data }): Server => {
    const reading = { time: Date.parse(data.now), counters: clientTraffic(data) };
    const before = previous?.servers.find((server) => server.id === id);
    const problem = health.answers.find(({ server }) => server.id === id)?.data.error;
    return { id, name, cluster, varz: data, problem, ...reading, rates: ratesBetween(before, reading) };
  });
  return {
    servers,
    links,
    missing: findMissing({ servers, links, lost }, previous, Date.now()),
    incomplete: [...new Set([...varz.silent, ...health.silent, ...silent])],
  };
}

type Evidence = Pick<System, 'servers' | 'links'> & { lost: Pick<MissingServer, 'name' | 'cluster'>[] };

export function findMissing({ servers, links, lost }: Evidence, previous: System | undefined, now: number) {
  const missing = new Map<string, MissingServer>();
  // A later state replaces an earlier one.
  const note = (name: string, cluster: string | undefined, state: MissingServer['state']) =>
    missing.set(name, { name, cluster, since: now, ...missing.get(name), state });

  for (const server of previous?.missing ?? []) {
    if (server.state === 'left' && now - server.since < REMEMBER_MILLIS) missing.set(server.name, server);
  }
  for (const { id, name, cluster } of previous?.servers ?? []) {
    if (name !== id) note(name, cluster, 'left'); // a server without a name gets another at each start
  }
  for (const { name, cluster } of lost) {
    note(name, cluster, 'unreachable');
  }
  // The meta group does not say in which of its clusters a member is.
  const clusters = new Set(servers.filter(({ varz }) => varz.jetstream?.meta).map(({ cluster }) => cluster));
  for (const { varz, cluster } of servers) {
    const { leader, replicas = [] } = varz.jetstream?.meta ?? {};
    for (const name of [leader, ...replicas.map((peer) => peer.name)]) {
      if (name) note(name, clusters.size === 1 ? cluster : undefined, 'down');
    }
  }
  for (const { kind, from, to } of links) {
    if (kind === 'route') note(to, servers.find(({ name }) => name === from)?.cluster, 'silent');
  }
  for (const { name } of servers) {
    missing.delete(name);
  }
  const all = [...missing.values()].sort(byName);
  // An address is most likely that of a server which is also missing by name.
  const named = all.filter(({ name, state }) => state !== 'unreachable' || !/:\d+$/.test(name));
  return named.some(({ state }) => state === 'down') ? named : all;
}
