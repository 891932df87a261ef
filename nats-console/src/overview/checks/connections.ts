import { type Session, useLive } from '../../nats';
import type { ServerId } from '../../system/api';
import { type Connection, loadConnections, nameOf } from '../../system/connections/connz';
import { formatAgo, formatBytes, path } from '../../ui';
import { type Check, type Finding, listOf, silence, unchecked } from '../findings';

const RECENT_MILLIS = 15 * 60_000;
const PENDING_BYTES_MAX = 2 ** 20;
const ROWS = 20;

/** Runs once the servers are known. */
export function useConnectionsCheck(servers: ServerId[] | undefined): Check {
  const { data, error } = useLive(['connections-check'], (session) => check(session, servers ?? []), {
    enabled: Boolean(servers),
    refreshMillis: 10_000,
  });
  return { name: 'connections', topic: 'connections', findings: data, error };
}

async function check(session: Session, servers: ServerId[]): Promise<Finding[]> {
  const closed = (search: string) =>
    loadConnections(session, servers, { state: 'closed', sort: 'stop', search, limit: ROWS });
  const results = await Promise.all([
    loadConnections(session, servers, { state: 'open', sort: 'pending', limit: ROWS }),
    closed('slow consumer'),
    closed('leafnode'),
  ]);
  const [open, slow, leaves] = results;
  const findings = [
    ...open.rows.filter((each) => each.pending_bytes > PENDING_BYTES_MAX).map(readsSlowly),
    ...slow.rows.filter((each) => each.reason?.startsWith('Slow Consumer') && isRecent(each)).map(dropped),
    ...(await lostLeafNodes(session, servers, leaves.rows)),
    ...silence(
      'connections',
      'connections',
      results.flatMap(({ silent }) => silent),
    ),
  ];
  if (leaves.rows.length >= ROWS && leaves.rows.every(isRecent)) {
    findings.push(
      unchecked(
        'connections',
        'all leaf nodes that have disconnected',
        'There were too many disconnects. Look at the list.',
        '/connections?state=closed&search=leafnode',
      ),
    );
  }
  if (slow.withoutSearch.length > 0) {
    findings.push(
      unchecked(
        'connections',
        `closed connections on ${listOf(slow.withoutSearch)}`,
        'The version there cannot search them. Look at the list.',
        '/connections?state=closed',
      ),
    );
  }
  return findings;
}

async function lostLeafNodes(session: Session, servers: ServerId[], closed: Connection[]): Promise<Finding[]> {
  const leaves = closed.filter((each) => each.kind === 'Leafnode' && each.name && isRecent(each));
  if (leaves.length === 0) return [];
  const { rows } = await loadConnections(session, servers, {
    state: 'open',
    sort: 'uptime',
    search: 'leafnode',
    limit: 500,
  });
  const latest = new Map(leaves.toReversed().map((each) => [each.name, each]));
  return [...latest.values()]
    .filter((leaf) => !rows.some(({ name }) => name === leaf.name))
    .map((leaf) =>
      about(
        leaf,
        `Leaf node ${leaf.name} has disconnected`,
        `${leaf.reason}, ${closedAgo(leaf)}. Check that it runs and can reach this cluster.`,
      ),
    );
}

function readsSlowly(connection: Connection): Finding {
  return about(
    connection,
    `Client ${nameOf(connection)} reads too slowly`,
    `${formatBytes(connection.pending_bytes)} wait for it, and it may be disconnected. Make it faster, or share its work in a queue group.`,
  );
}

function dropped(connection: Connection): Finding {
  return about(
    connection,
    `Client ${nameOf(connection)} was disconnected as a slow consumer`,
    `It lost messages ${closedAgo(connection)}. Make it faster, or let it read from a stream.`,
  );
}

function about({ cid, server, stop }: Connection, title: string, text: string): Finding {
  return {
    severity: 'warning',
    topic: 'connections',
    title,
    text,
    to: path`/connections?state=${stop ? 'closed' : 'open'}&cid=${cid}&on=${server.id}`,
  };
}

const closedAgo = ({ stop, server }: Connection) => formatAgo(stop, Date.parse(server.time));
const isRecent = ({ stop = '', server }: Connection) => Date.parse(server.time) - Date.parse(stop) < RECENT_MILLIS;
