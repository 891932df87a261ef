import type { Session } from '../../nats';
import { type Answer, askAll, nanosOf, rateOf, type ServerId, sum } from '../api';
import type { Traffic } from '../traffic';

/** All connections of a kind between two servers, as `from` reports them. A `hub` is the other end of a leaf node. */
export interface ServerLink {
  id: string;
  kind: 'route' | 'gateway' | 'leaf' | 'hub';
  from: string;
  /** For a gateway, the name of a cluster. */
  to: string;
  time: number;
  connections: number;
  messages: number;
  bytes: number;
  pendingBytes: number;
  rttNanos: number;
  messageRate?: number;
  byteRate?: number;
}

type Peer = Traffic & { rtt?: string; pending_size?: number; pending_bytes?: number };
type Routez = { routes?: (Peer & { remote_id: string; remote_name?: string })[]; missing?: string[] };
type Gatewayz = { outbound_gateways?: Record<string, { connection: Peer }> };
type Leafz = { leafs?: (Peer & { name: string; is_spoke?: boolean })[] };

export async function loadLinks(session: Session, servers: ServerId[], previous: ServerLink[] = []) {
  const [routez, gatewayz, leafz] = await Promise.all([
    askAll<Routez>(session, servers, 'ROUTEZ'),
    askAll<Gatewayz>(session, servers, 'GATEWAYZ'),
    askAll<Leafz>(session, servers, 'LEAFZ'),
  ]);
  const nameOf = (id: string) => servers.find((server) => server.id === id)?.name ?? id;
  const connections = [
    ...routez.answers.flatMap(({ server, data }) =>
      (data.routes ?? []).map((route) => linkOf('route', server, route.remote_name ?? nameOf(route.remote_id), route)),
    ),
    ...gatewayz.answers.flatMap(({ server, data }) =>
      Object.entries(data.outbound_gateways ?? {}).map(([name, { connection }]) =>
        linkOf('gateway', server, name, connection),
      ),
    ),
    ...leafz.answers.flatMap(({ server, data }) =>
      (data.leafs ?? []).map((leaf) => linkOf(leaf.is_spoke ? 'hub' : 'leaf', server, leaf.name, leaf)),
    ),
  ];
  const earlier = new Map(previous.map((link) => [link.id, link]));
  return {
    links: combine(connections, ({ id }) => id).map((link) => withRates(link, earlier.get(link.id))),
    lost: routez.answers.flatMap(({ server, data }) =>
      (data.missing ?? []).map((name) => ({ name, cluster: server.cluster })),
    ),
    silent: [...routez.silent, ...gatewayz.silent, ...leafz.silent],
  };
}

/** Adds up the links with the same key. The round trip is the longest. */
export function combine(links: ServerLink[], keyOf: (link: ServerLink) => string): ServerLink[] {
  const combined = new Map<string, ServerLink>();
  for (const link of links) {
    const other = combined.get(keyOf(link));
    combined.set(keyOf(link), other ? add(other, link) : link);
  }
  return [...combined.values()];
}

/** Both ends report a route or a leaf node connection; this keeps one report. */
export function distinct(links: ServerLink[]): ServerLink[] {
  const ids = new Set(links.map(({ id }) => id));
  const isRepeated = ({ kind, from, to }: ServerLink) =>
    kind === 'hub' ? ids.has(idOf('leaf', to, from)) : kind === 'route' && from > to && ids.has(idOf(kind, to, from));
  return links.filter((link) => !isRepeated(link));
}

export const idOf = (kind: ServerLink['kind'], from: string, to: string) => JSON.stringify([kind, from, to]);

function linkOf(kind: ServerLink['kind'], server: Answer<unknown>['server'], to: string, peer: Peer): ServerLink {
  return {
    id: idOf(kind, server.name, to),
    kind,
    from: server.name,
    to,
    time: Date.parse(server.time),
    connections: 1,
    messages: peer.in_msgs + peer.out_msgs,
    bytes: peer.in_bytes + peer.out_bytes,
    pendingBytes: peer.pending_size ?? peer.pending_bytes ?? 0,
    rttNanos: nanosOf(peer.rtt),
  };
}

function add(a: ServerLink, b: ServerLink): ServerLink {
  const rate = (key: 'messageRate' | 'byteRate') =>
    (a[key] ?? b[key]) === undefined ? undefined : sum([a, b], (link) => link[key]);
  return {
    ...a,
    connections: a.connections + b.connections,
    messages: a.messages + b.messages,
    bytes: a.bytes + b.bytes,
    pendingBytes: a.pendingBytes + b.pendingBytes,
    rttNanos: Math.max(a.rttNanos, b.rttNanos),
    messageRate: rate('messageRate'),
    byteRate: rate('byteRate'),
  };
}

function withRates(link: ServerLink, before?: ServerLink): ServerLink {
  const millis = link.time - (before?.time ?? link.time);
  return {
    ...link,
    messageRate: rateOf(link.messages, before?.messages, millis),
    byteRate: rateOf(link.bytes, before?.bytes, millis),
  };
}
