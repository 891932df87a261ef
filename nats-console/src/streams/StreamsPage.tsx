import type { StreamInfo } from '@nats-io/jetstream';
import { Layers, Plus } from 'lucide-react';
import { checkSubject, useLive } from '../nats';
import {
  Ago,
  Badge,
  Button,
  Card,
  type Column,
  Empty,
  ErrorNotice,
  formatBytes,
  formatCount,
  Loaded,
  Page,
  Pager,
  pageOf,
  plural,
  SearchBox,
  sorted,
  Table,
  useSorting,
  useUrlState,
} from '../ui';
import { apiSubject, isName, listAll, streamInfo } from './api';
import { type InfoRow, NAMES_REFRESH_MILLIS, searchNames, useAllStreams, useInfoPage } from './info-page';
import { StreamLink } from './links';
import { ReplicaBadge } from './Replication';

const COLUMNS: Column<InfoRow<StreamInfo>>[] = [
  { title: 'Name', rank: ({ name }) => name, cell: ({ name }) => <StreamLink stream={name} /> },
  {
    title: 'Subjects',
    kind: 'fill',
    optional: true,
    cell: ({ info, failure }) => (info ? <Inputs info={info} /> : failure),
  },
  {
    title: 'Messages',
    rank: ({ info }) => info?.state.messages,
    kind: 'number',
    cell: ({ info }) => info && formatCount(info.state.messages),
  },
  {
    title: 'Size',
    rank: ({ info }) => info?.state.bytes,
    kind: 'number',
    optional: true,
    cell: ({ info }) => info && formatBytes(info.state.bytes),
  },
  {
    title: 'Consumers',
    rank: ({ info }) => info?.state.consumer_count,
    kind: 'number',
    optional: true,
    cell: ({ info }) => info && formatCount(info.state.consumer_count),
  },
  {
    title: 'Last message',
    rank: ({ info }) => info && Date.parse(info.state.last_ts),
    optional: true,
    cell: ({ info }) => info && <Ago time={info.state.last_ts} />,
  },
  {
    title: 'Replicas',
    cell: ({ info, failure }) =>
      info ? <ReplicaBadge info={info} /> : failure && <Badge tone="bad">Unavailable</Badge>,
  },
];

export function StreamsPage() {
  const [{ search, page }, setUrl] = useUrlState({ search: '', page: '1', view: '' });
  // No name has these characters.
  const subject = /[.*>]/.test(search) ? search.trim().replace(/\.$/, '.>') : undefined;
  const names = useLive(
    ['stream names', subject],
    async (session) =>
      listAll<string>(session, apiSubject('STREAM.NAMES'), { subject: subject && checkSubject(subject, 'filter') }),
    { refreshMillis: NAMES_REFRESH_MILLIS, keepPrevious: true },
  );
  const found = searchNames(names.data, subject ? '' : search);
  const sorting = useSorting('Name');
  const all = useAllStreams(sorting.by !== 'Name');
  const ordered = sorted(
    found.map((name) => ({ name, info: all.data?.get(name) })),
    COLUMNS,
    sorting,
  );
  const { rows } = useInfoPage(
    'streams',
    pageOf(ordered, page).map(({ name }) => name),
    streamInfo,
  );
  const empty = search ? (
    <Empty title="No stream matches">Search for a part of a name, or for a subject such as orders.new.</Empty>
  ) : (
    <Empty title="No streams yet" icon={Layers}>
      Create a stream to store the messages of some subjects.
    </Empty>
  );
  return (
    <Page
      title="Streams"
      actions={
        <Button variant="primary" icon={Plus} needs="$JS.API.STREAM.CREATE.*" onClick={() => setUrl({ view: 'new' })}>
          New stream
        </Button>
      }
    >
      <div className="row spread">
        <SearchBox
          label="Search by name or subject"
          value={search}
          onChange={(search) => setUrl({ search, page: 1 }, 'replace')}
        />
        {found.length > 0 && <span className="muted">{plural(found.length, 'stream')}</span>}
      </div>
      {names.error && isName(search.trim()) && (
        <p>
          Open the stream <StreamLink stream={search.trim()} /> without the list.
        </p>
      )}
      <ErrorNotice error={all.error} />
      <Loaded query={names}>
        {() => (
          <Card>
            <Table
              label="Streams"
              columns={COLUMNS}
              rows={rows}
              rowKey={({ name }) => name}
              empty={empty}
              sorting={sorting}
            />
            <Pager page={page} total={found.length} onChange={(page) => setUrl({ page })} />
          </Card>
        )}
      </Loaded>
    </Page>
  );
}

function Inputs({ info: { config } }: { info: StreamInfo }) {
  return (
    <>
      <code>{config.subjects?.join(' ')}</code>{' '}
      <span className="muted">
        {config.mirror && `Mirror of ${config.mirror.name}`}
        {config.sources && `Sourced from ${config.sources.map(({ name }) => name).join(', ')}`}
      </span>{' '}
      {config.retention === 'workqueue' && <Badge>Work queue</Badge>}
    </>
  );
}
