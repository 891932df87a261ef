import { Unplug } from 'lucide-react';
import { useState } from 'react';
import { requestJson, useLive, useSession } from '../../nats';
import {
  ActionButton,
  Ago,
  Card,
  type Column,
  Dialog,
  Empty,
  Facts,
  formatBytes,
  formatCount,
  formatNanos,
  Loaded,
  Notice,
  Pager,
  pageOf,
  plural,
  Table,
} from '../../ui';
import { nanosOf, type ServerId } from '../api';
import { type Connection, loadConnections, nameOf, type Subscription } from './connz';

const COLUMNS: Column<Subscription>[] = [
  { title: 'Subject', kind: 'fill', cell: ({ subject }) => <code title={subject}>{subject}</code> },
  { title: 'Queue group', optional: true, cell: ({ qgroup }) => qgroup },
  { title: 'Messages', kind: 'number', cell: ({ msgs }) => formatCount(msgs) },
];

/** The server is given by its id, because it uses the same connection ids again after a restart. */
export function ConnectionDrawer({ server, cid, onClose }: { server?: ServerId; cid: number; onClose: () => void }) {
  const query = useLive(['connection', server?.id, cid], async (session) => {
    if (!server) return null;
    const { rows, silent } = await loadConnections(session, [server], {
      cid,
      state: 'any',
      sort: 'start',
      limit: 1,
      subscriptions_detail: true,
    });
    if (silent.length > 0) throw new Error(`There is no response from ${server.name}. Check that it runs.`);
    return rows.find((row) => row.cid === cid) ?? null;
  });
  return (
    <Dialog kind="drawer" title={query.data ? nameOf(query.data) : 'Connection'} onClose={onClose}>
      <Loaded query={query}>
        {(connection) =>
          connection ? (
            <Details connection={connection} />
          ) : (
            <Empty title="This connection is no longer known">It was closed long ago, or its server has stopped.</Empty>
          )
        }
      </Loaded>
    </Dialog>
  );
}

function Details({ connection }: { connection: Connection }) {
  const { serverApi } = useSession();
  const [page, setPage] = useState(1);
  const subscriptions = (connection.subscriptions_list_detail ?? []).toSorted((a, b) =>
    a.subject.localeCompare(b.subject),
  );
  return (
    <>
      {connection.stop && (
        <Notice tone="neutral">
          Closed <Ago time={connection.stop} />: {connection.reason}
        </Notice>
      )}
      <Facts
        facts={{
          Server: `${connection.server.name}, connection ${connection.cid}`,
          Account: connection.name_tag ?? connection.account,
          User: connection.authorized_user,
          Address: `${connection.ip}, port ${connection.port}`,
          Protocol: connection.type ?? connection.kind,
          Library: connection.lang && `${connection.lang} ${connection.version ?? ''}`,
          TLS: connection.tls_version ? `${connection.tls_version}, ${connection.tls_cipher_suite}` : 'No',
          Connected: <Ago time={connection.start} />,
          'Last active': <Ago time={connection.last_activity} />,
          'Round trip': connection.rtt && formatNanos(nanosOf(connection.rtt)),
          Sent: `${plural(connection.in_msgs, 'message')}, ${formatBytes(connection.in_bytes)}`,
          Received: `${plural(connection.out_msgs, 'message')}, ${formatBytes(connection.out_bytes)}`,
          Pending: formatBytes(connection.pending_bytes),
          'Delayed by rate limits': connection.throttled_time && formatNanos(nanosOf(connection.throttled_time)),
        }}
      />
      {serverApi && !connection.stop && <Kick serverApi={serverApi} connection={connection} />}
      <Card title="Subscriptions">
        <Table
          label="Subscriptions"
          columns={COLUMNS}
          rows={pageOf(subscriptions, page)}
          rowKey={({ sid, subject, qgroup }) => `${sid} ${subject} ${qgroup}`}
          empty={<p className="muted">None.</p>}
        />
        <Pager page={page} total={subscriptions.length} onChange={setPage} />
      </Card>
    </>
  );
}

function Kick({ serverApi, connection }: { serverApi: string; connection: Connection }) {
  const subject = `${serverApi}.${connection.server.id}.KICK`;
  return (
    <div className="row">
      <ActionButton
        title="Kick this connection"
        verb="Kick"
        icon={Unplug}
        needs={subject}
        action={async ({ nc }) => {
          await requestJson(nc, subject, { cid: connection.cid });
          return `Kicked ${nameOf(connection)}.`;
        }}
      >
        <p>
          The server closes the connection of <strong>{nameOf(connection)}</strong>. Most clients reconnect at once; to
          keep one out, revoke its credentials.
        </p>
      </ActionButton>
    </div>
  );
}
