import type { Session } from '../../nats';
import { askAll, nanosOf, type ServerId, sum } from '../api';
import type { Traffic } from '../traffic';

export interface Subscription {
  subject: string;
  qgroup?: string;
  sid: string;
  msgs: number;
}

export interface Connection extends Traffic {
  server: ServerId & { time: string };
  cid: number;
  kind?: string;
  type?: string;
  name?: string;
  mqtt_client?: string;
  ip: string;
  port: number;
  lang?: string;
  version?: string;
  authorized_user?: string;
  account?: string;
  name_tag?: string;
  start: string;
  last_activity: string;
  stop?: string;
  reason?: string;
  rtt?: string;
  pending_bytes: number;
  throttled_time?: string;
  tls_version?: string;
  tls_cipher_suite?: string;
  subscriptions: number;
  subscriptions_list_detail?: Subscription[];
}

interface Connz {
  total: number;
  search?: string;
  connections: Omit<Connection, 'server'>[] | null;
}

/** The servers' sort orders, repeated to merge their responses. The highest rank comes first. */
export const SORTS = {
  start: { label: 'Oldest', rank: (each) => -Date.parse(each.start) },
  uptime: { label: 'Newest', rank: (each) => Date.parse(each.start) },
  stop: { label: 'Last closed', rank: (each) => Date.parse(each.stop ?? '') },
  msgs_from: { label: 'Most messages sent', rank: (each) => each.in_msgs },
  msgs_to: { label: 'Most messages received', rank: (each) => each.out_msgs },
  pending: { label: 'Most pending data', rank: (each) => each.pending_bytes },
  subs: { label: 'Most subscriptions', rank: (each) => each.subscriptions },
  rtt: { label: 'Longest round trip', rank: (each) => nanosOf(each.rtt) },
} satisfies Record<string, { label: string; rank: (connection: Connection) => number }>;

export type Sort = keyof typeof SORTS;

const STATES = { open: 0, closed: 1, any: 2 };

interface Request {
  state: keyof typeof STATES;
  sort: Sort;
  limit: number;
  offset?: number;
  search?: string;
  cid?: number;
  /** Needs `acc`. */
  filter_subject?: string;
  acc?: string;
  subscriptions_detail?: boolean;
}

export const nameOf = (connection: Connection) =>
  connection.name || connection.mqtt_client || `Connection ${connection.cid}`;

/** One page of the connections of the servers. With several servers, each has to send all rows up to the end of that page. */
export async function loadConnections(session: Session, servers: ServerId[], request: Request) {
  const { state, sort, limit, offset = 0, search } = request;
  const skipped = servers.length > 1 ? offset : 0;
  const options = { ...request, auth: true, state: STATES[state], offset: offset - skipped, limit: skipped + limit };
  const { answers, silent } = await askAll<Connz>(session, servers, 'CONNZ', options);
  const usable = answers.filter(({ data }) => !search || data.search);
  const { rank } = SORTS[sort];
  return {
    rows: usable
      .flatMap(({ server, data }) => (data.connections ?? []).map((each): Connection => ({ ...each, server })))
      .sort((a, b) => rank(b) - rank(a))
      .slice(skipped, skipped + limit),
    total: sum(usable, ({ data }) => data.total),
    silent,
    withoutSearch: answers.filter((answer) => !usable.includes(answer)).map(({ server }) => server.name),
  };
}
