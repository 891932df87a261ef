import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';
import { explain, type Session, useLive } from '../nats';
import { apiSubject, listAll } from '../streams/api';
import { forEachLimited } from '../streams/concurrency';
import { NAMES_REFRESH_MILLIS } from '../streams/info-page';
import { ConsumerLink, StreamLink } from '../streams/links';
import {
  Ago,
  Card,
  type Column,
  Empty,
  formatCount,
  Loaded,
  Notice,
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

const FAILURES_SHOWN_MAX = 3;

function countColumn(title: string, rank: (info: ConsumerInfo) => number, optional = true): Column<ConsumerInfo> {
  return { title, kind: 'number', optional, rank, cell: (info) => formatCount(rank(info)) };
}

const COLUMNS: Column<ConsumerInfo>[] = [
  {
    title: 'Name',
    rank: ({ name }) => name,
    cell: (info) => <ConsumerLink stream={info.stream_name} consumer={info.name} />,
  },
  {
    title: 'Stream',
    kind: 'fill',
    rank: (info) => info.stream_name,
    cell: (info) => <StreamLink stream={info.stream_name} />,
  },
  countColumn('Lag', (info) => info.num_pending + info.num_ack_pending, false),
  countColumn('To deliver', (info) => info.num_pending),
  countColumn('Ack pending', (info) => info.num_ack_pending),
  countColumn('Redelivered', (info) => info.num_redelivered),
  {
    title: 'Last ack',
    optional: true,
    rank: (info) => new Date(info.ack_floor.last_active ?? 0).getTime(),
    cell: (info) => <Ago time={info.ack_floor.last_active} />,
  },
];

export function ConsumersPage() {
  const [{ search, page }, setUrl] = useUrlState({ search: '', page: '1' });
  const sorting = useSorting('-Lag');
  const query = useLive(['all consumers'], loadAll, { refreshMillis: NAMES_REFRESH_MILLIS });
  const wanted = search.trim().toLowerCase();
  const found = query.data?.consumers.filter((info) =>
    `${info.stream_name} ${info.name}`.toLowerCase().includes(wanted),
  );
  return (
    <Page title="Consumers" description="Of all streams. The lag is what is not yet delivered or not yet acknowledged.">
      <SearchBox
        label="Search by stream or name"
        value={search}
        onChange={(search) => setUrl({ search, page: 1 }, 'replace')}
      />
      <Loaded query={query}>
        {({ failures }) => (
          <>
            {failures.length > 0 && (
              <Notice tone="warn">
                The consumers of {plural(failures.length, 'stream')} are missing.{' '}
                {failures.slice(0, FAILURES_SHOWN_MAX).join(' ')}
              </Notice>
            )}
            <Card>
              <Table
                label="Consumers"
                columns={COLUMNS}
                sorting={sorting}
                rows={pageOf(sorted(found ?? [], COLUMNS, sorting), page)}
                rowKey={(info) => `${info.stream_name} ${info.name}`}
                empty={<Empty title={search ? 'No consumer matches' : 'No consumers yet'} />}
              />
              <Pager page={page} total={found?.length ?? 0} onChange={(page) => setUrl({ page })} />
            </Card>
          </>
        )}
      </Loaded>
    </Page>
  );
}

/** A stream that is offline is in the list of names only. It is asked too, so that it is reported. */
async function loadAll(session: Session, signal: AbortSignal) {
  const [names, streams] = await Promise.all([
    listAll<string>(session, apiSubject('STREAM.NAMES')),
    listAll<StreamInfo>(session, apiSubject('STREAM.LIST')),
  ]);
  const unused = new Set(streams.filter(({ state }) => state.consumer_count === 0).map(({ config }) => config.name));
  const byStream = new Map<string, ConsumerInfo[]>();
  const failures: string[] = [];
  await forEachLimited(
    names.filter((name) => !unused.has(name)),
    signal,
    async (name) => {
      try {
        byStream.set(name, await listAll(session, apiSubject('CONSUMER.LIST', name)));
      } catch (error) {
        failures.push(`${name}: ${explain(error)}`);
      }
    },
  );
  return { consumers: names.flatMap((name) => byStream.get(name) ?? []), failures };
}
