import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';
import { MailWarning } from 'lucide-react';
import { useMemo } from 'react';
import { Link } from 'react-router';
import { explain, type Session, useLive } from '../nats';
import { apiSubject, listAll, streamInfo } from '../streams/api';
import { forEachLimited } from '../streams/concurrency';
import { type InfoRow, useInfoPage } from '../streams/info-page';
import {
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
  Table,
  useUrlState,
} from '../ui';
import { DEAD_LETTER_KEY, deadLetterStreams } from './discovery';

const COLUMNS: Column<InfoRow<StreamInfo>>[] = [
  { title: 'Stream', cell: ({ name }) => <Link to={path`/dead-letters/${name}`}>{name}</Link> },
  {
    title: 'Subjects',
    kind: 'fill',
    cell: ({ info, failure }) => failure ?? <code>{info?.config.subjects?.join(' ')}</code>,
  },
  {
    title: 'Dead letters',
    kind: 'number',
    cell: ({ info }) =>
      info && <Badge tone={info.state.messages > 0 ? 'warn' : 'good'}>{formatCount(info.state.messages)}</Badge>,
  },
  { title: 'Latest', optional: true, cell: ({ info }) => info && <Ago time={info.state.last_ts} /> },
];

export function DeadLetterStreamsPage() {
  const [{ page }, setUrl] = useUrlState({ page: '1' });
  const { streams, consumers, names } = useDiscovery();
  const { rows } = useInfoPage('streams', pageOf(names, page), streamInfo);
  const empty = (
    <Empty title="No stream stores dead letters" icon={MailWarning}>
      <Link to="/streams?view=new">Create a stream</Link> for <code>{'dead.>'}</code>. Then set the dead letter subject
      of another stream or a consumer to <code>{'dead.{stream}.{consumer}'}</code>.
    </Empty>
  );
  return (
    <Page
      title="Dead letters"
      description="Messages that have used up their deliveries, or that a client has terminated."
    >
      {consumers.data?.failure && <Notice tone="warn">This list may be incomplete. {consumers.data.failure}</Notice>}
      <Loaded query={streams}>
        {() => (
          <Card>
            <Table
              label="Dead letter streams"
              columns={COLUMNS}
              rows={rows}
              rowKey={({ name }) => name}
              empty={<Loaded query={consumers}>{() => empty}</Loaded>}
            />
            <Pager page={page} total={names.length} onChange={(page) => setUrl({ page })} />
          </Card>
        )}
      </Loaded>
    </Page>
  );
}

/** Reads every configuration, so only once for each visit. What the streams name is shown before the consumers are read. */
function useDiscovery() {
  const streams = useLive(
    ['dead letter discovery'],
    (session) => listAll<StreamInfo>(session, apiSubject('STREAM.LIST')),
    { refreshMillis: false },
  );
  const consumers = useLive(
    ['dead letter discovery', streams.dataUpdatedAt],
    (session, signal) => loadConsumers(session, streams.data ?? [], signal),
    { refreshMillis: false, enabled: streams.isSuccess && !streams.isFetching, keepPrevious: true },
  );
  const names = useMemo(
    () => deadLetterStreams(streams.data ?? [], consumers.data?.infos ?? []).map(({ config }) => config.name),
    [streams.data, consumers.data],
  );
  return { streams, consumers, names };
}

async function loadConsumers(session: Session, streams: StreamInfo[], signal: AbortSignal) {
  const found = { infos: [] as ConsumerInfo[], failure: '' };
  const withConsumers = streams.filter(({ state }) => state.consumer_count > 0);
  await forEachLimited(withConsumers, signal, async ({ config }) => {
    try {
      const infos = await listAll<ConsumerInfo>(session, apiSubject('CONSUMER.LIST', config.name));
      found.infos.push(...infos.filter((info) => info.config.metadata?.[DEAD_LETTER_KEY]));
    } catch (error) {
      found.failure = `The consumers of ${config.name} could not be read: ${explain(error)}`;
    }
  });
  return found;
}
