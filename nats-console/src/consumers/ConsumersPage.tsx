import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';
import { explain, type Session, useLive, useSession } from '../nats';
import { useFindings } from '../overview/use-findings';
import { assemble, type ConsumerTotals, sumConsumers } from '../partitions/partitioned';
import { apiSubject, listAll } from '../streams/api';
import { forEachLimited } from '../streams/concurrency';
import { NAMES_REFRESH_MILLIS } from '../streams/info-page';
import { ConsumerLink, PartitionedLink, StreamLink } from '../streams/links';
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
import { mayHaveAcks } from './activity';
import { type Diagnosis, diagnoseAll, urgencyOf } from './diagnosis';
import { StateBadge } from './StateBadge';

type Row = ConsumerTotals & { diagnosis?: Diagnosis };

const FAILURES_SHOWN_MAX = 3;

function countColumn(title: string, rank: (row: ConsumerTotals) => number, optional = true): Column<Row> {
  return { title, kind: 'number', optional, rank, cell: (row) => formatCount(rank(row)) };
}

const COLUMNS: Column<Row>[] = [
  {
    title: 'Name',
    rank: ({ name }) => name,
    cell: ({ name, stream, parts }) =>
      parts ? <PartitionedLink stream={stream} label={name} /> : <ConsumerLink stream={stream} consumer={name} />,
  },
  {
    title: 'Stream',
    kind: 'fill',
    rank: ({ stream }) => stream,
    cell: ({ stream, parts }) =>
      parts ? (
        <>
          <PartitionedLink stream={stream} /> <span className="muted">in {plural(parts.length, 'partition')}</span>
        </>
      ) : (
        <StreamLink stream={stream} />
      ),
  },
  {
    title: 'State',
    rank: ({ diagnosis }) => (diagnosis ? -urgencyOf(diagnosis) : 0),
    cell: ({ diagnosis }) =>
      diagnosis && (
        <span title={diagnosis.sentence}>
          <StateBadge state={diagnosis.state} />
        </span>
      ),
  },
  countColumn('Lag', ({ pending, ackPending }) => pending + ackPending, false),
  countColumn('To deliver', ({ pending }) => pending),
  countColumn('Ack pending', ({ ackPending }) => ackPending),
  countColumn('Redelivered', ({ redelivered }) => redelivered),
  {
    title: 'Last ack',
    optional: true,
    rank: ({ lastAck }) => lastAck,
    cell: ({ lastAck, infos }) => <Ago time={lastAck} isUnknown={infos.some(mayHaveAcks)} />,
  },
];

export function ConsumersPage() {
  const [{ search, page }, setUrl] = useUrlState({ search: '', page: '1' });
  const sorting = useSorting('-Lag');
  const query = useLive(['all consumers'], loadAll, { refreshMillis: NAMES_REFRESH_MILLIS });
  const findings = useFindings({ account: useSession().account });
  const wanted = search.trim().toLowerCase();
  const found = query.data?.consumers
    .filter((info) => `${info.stream} ${info.name}`.toLowerCase().includes(wanted))
    .map((totals): Row => ({ ...totals, diagnosis: diagnoseAll(totals.infos, findings) }));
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
                rowKey={({ stream, name, parts }) => `${stream} ${name} ${Boolean(parts)}`}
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
  const consumers = names.flatMap((name) => byStream.get(name) ?? []);
  return { consumers: sumConsumers(consumers, assemble(names, streams)), failures };
}
