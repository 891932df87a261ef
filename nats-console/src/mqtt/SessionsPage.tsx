import { Unplug, Wifi } from 'lucide-react';
import { Link } from 'react-router';
import { useLive } from '../nats';
import { useCompared } from '../system/api';
import {
  ActionButton,
  Ago,
  Badge,
  Card,
  type Column,
  Empty,
  formatCount,
  Loaded,
  Notice,
  Page,
  Pager,
  pageOf,
  path,
  plural,
  SearchBox,
  Table,
  useUrlState,
} from '../ui';
import { type ClientIds, endSession, loadClientIds, loadSession, MESSAGES, type MqttSession } from './sessions';

const backlogOf = ({ info }: MqttSession) => (info ? info.num_pending + info.num_ack_pending : 0);

function stateOf({ format, owner, expirySeconds, disconnectedMillis }: MqttSession) {
  if (!format) return <Badge>From nats-server</Badge>;
  if (owner) return <Badge tone="good">Connected to {owner.name}</Badge>;
  if (!expirySeconds) return <Badge tone="warn">Ending</Badge>;
  return (
    <>
      <Badge>Offline</Badge> <Ago time={disconnectedMillis} />
    </>
  );
}

const COLUMNS: Column<MqttSession>[] = [
  { title: 'Client id', cell: ({ id }) => <code>{id}</code> },
  { title: 'User', optional: true, cell: ({ user }) => user?.jwtName ?? user?.name ?? '–' },
  { title: 'State', cell: stateOf },
  {
    title: 'Subscriptions',
    kind: 'fill',
    optional: true,
    cell: ({ subscriptions = {}, filters }) =>
      filters ? plural(filters, 'filter') : <code>{Object.keys(subscriptions).join(' ')}</code>,
  },
  {
    title: 'Backlog',
    kind: 'number',
    cell: (each) =>
      each.info ? (
        <Link to={path`/streams/${MESSAGES}/consumers/${each.info.name}`}>{formatCount(backlogOf(each))}</Link>
      ) : (
        '–'
      ),
  },
  {
    title: 'Dropped',
    kind: 'number',
    cell: ({ info }) => (info?.num_dropped ? <Badge tone="warn">{formatCount(info.num_dropped)}</Badge> : '–'),
  },
  { title: 'Actions', kind: 'number', cell: (each) => <EndButton mqtt={each} /> },
];

export function SessionsPage() {
  const [{ search, page }, setUrl] = useUrlState({ search: '', page: '1' });
  const ids = useCompared<ClientIds>('mqtt client ids', loadClientIds);
  const found = [...(ids.data?.bySubject ?? [])]
    .flatMap(([subject, id]) => (id?.toLowerCase().includes(search.toLowerCase()) ? { subject, id } : []))
    .sort((one, other) => (one.id < other.id ? -1 : 1));
  const subjects = pageOf(found, page).map(({ subject }) => subject);
  const sessions = useLive(
    ['mqtt sessions', subjects],
    async (session) =>
      (await Promise.all(subjects.map((subject) => loadSession(session, subject)))).flatMap((each) => each ?? []),
    { enabled: ids.data !== undefined, keepPrevious: true },
  );
  return (
    <Page title="MQTT sessions">
      <SearchBox
        label="Search by client id"
        value={search}
        onChange={(search) => setUrl({ search, page: 1 }, 'replace')}
      />
      {!!ids.data?.unread && <Notice>Not read yet, and so not searched: {plural(ids.data.unread, 'session')}.</Notice>}
      <Loaded query={{ data: sessions.data, error: ids.error ?? sessions.error }}>
        {(rows) => (
          <Card>
            <Table
              label="MQTT sessions"
              columns={COLUMNS}
              rows={rows}
              rowKey={({ subject }) => subject}
              empty={
                <Empty icon={Wifi} title={search ? 'No session matches' : 'No sessions'}>
                  A clean session without a will and with only QoS 0 is not stored. Its client is among the{' '}
                  <Link to="/connections">connections</Link>.
                </Empty>
              }
            />
            <Pager page={page} total={found.length} onChange={(page) => setUrl({ page })} />
          </Card>
        )}
      </Loaded>
    </Page>
  );
}

function EndButton({ mqtt }: { mqtt: MqttSession }) {
  return (
    <ActionButton
      title={`End the session of ${mqtt.id}`}
      verb="End session"
      icon={Unplug}
      needs={mqtt.subject}
      disabled={!mqtt.format}
      confirmName={mqtt.id}
      action={async (session) => {
        await endSession(session, mqtt.subject);
        return `The session of ${mqtt.id} ends within seconds.`;
      }}
    >
      <p>
        This removes its subscriptions and its backlog of {plural(backlogOf(mqtt), 'message')} for good. Its client is
        disconnected, and its will is published.
      </p>
    </ActionButton>
  );
}
