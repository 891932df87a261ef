import type { ConsumerInfo } from '@nats-io/jetstream';
import { Link } from 'react-router';
import { requestJson, type Session, useLive } from '../nats';
import { apiSubject } from '../streams/api';
import { type ServerId, useServerIds } from '../system/api';
import { type Connection, loadConnections, nameOf } from '../system/connections/connz';
import { Ago, Card, type Column, Empty, Loaded, Notice, path, Table } from '../ui';

/** Each lookup makes every server read the subscriptions of all its clients. */
const LOOKUPS_MAX = 64;
const CLIENTS_PER_LOOKUP = 256;

const keyOf = ({ server, cid }: Connection) => `${server.id} ${cid}`;

const COLUMNS: Column<Connection>[] = [
  {
    title: 'Name',
    kind: 'fill',
    cell: (each) => <Link to={path`/connections?cid=${each.cid}&on=${each.server.id}`}>{nameOf(each)}</Link>,
  },
  { title: 'User', optional: true, cell: (each) => each.authorized_user },
  { title: 'Address', cell: (each) => each.ip },
  { title: 'Server', optional: true, cell: (each) => each.server.name },
  { title: 'Last active', optional: true, cell: (each) => <Ago time={each.last_activity} /> },
];

export function ConsumerClients({ info }: { info: ConsumerInfo }) {
  const servers = useServerIds();
  const query = useLive(
    ['consumer clients', info.stream_name, info.name, servers.data],
    async (session, signal) => findClients(session, servers.data ?? [], await inboxesOf(session, info), signal),
    { enabled: servers.data !== undefined, refreshMillis: 10_000 },
  );
  return (
    <Loaded query={{ data: query.data, error: servers.error ?? query.error }}>
      {({ clients, isComplete }) => (
        <Card>
          {!isComplete && (
            <Notice tone="warn">
              The list is incomplete: a server does not respond, or there are too many clients.
            </Notice>
          )}
          <Table
            label="Clients"
            columns={COLUMNS}
            rows={clients}
            rowKey={keyOf}
            empty={
              <Empty title="No client was found">
                A client is listed while it subscribes to the deliver subject, or to the inbox of a recent pull request.
                Those of other accounts are not.
              </Empty>
            }
          />
        </Card>
      )}
    </Loaded>
  );
}

async function inboxesOf({ nc }: Session, { stream_name, name, config }: ConsumerInfo): Promise<string[]> {
  if (config.deliver_subject) return [config.deliver_subject];
  const subject = apiSubject('CONSUMER.PENDING', stream_name, name);
  return (await requestJson<{ inboxes?: string[] }>(nc, subject, { limit: 1 })).inboxes ?? [];
}

/** A client subscribes to its inbox, or has a wildcard for the last token. A wider subscription is that of an observer. */
function owns({ subscriptions_list_detail = [] }: Connection, inbox: string): boolean {
  const siblings = inbox.replace(/^(.+\..+\.)[^.]+$/, '$1*');
  return subscriptions_list_detail.some(({ subject }) => subject === inbox || subject === siblings);
}

async function findClients(session: Session, servers: ServerId[], inboxes: string[], signal: AbortSignal) {
  const clients = new Map<string, Connection>();
  let lookups = 0;
  let isComplete = true;
  for (const inbox of inboxes) {
    if ([...clients.values()].some((client) => owns(client, inbox))) continue;
    signal.throwIfAborted();
    const { rows, total, silent } = await loadConnections(session, servers, {
      state: 'open',
      sort: 'start',
      limit: CLIENTS_PER_LOOKUP,
      acc: session.account,
      filter_subject: inbox,
      subscriptions_detail: true,
    });
    for (const row of rows.filter((each) => owns(each, inbox))) clients.set(keyOf(row), row);
    isComplete = silent.length === 0 && total <= rows.length && ++lookups < LOOKUPS_MAX;
    if (!isComplete) break;
  }
  return { clients: [...clients.values()], isComplete };
}
