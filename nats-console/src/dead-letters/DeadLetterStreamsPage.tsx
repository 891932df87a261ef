import type { StreamInfo } from '@nats-io/jetstream';
import { MailWarning } from 'lucide-react';
import { Link } from 'react-router';
import { streamInfo } from '../streams/api';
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
import { useDiscovery } from './useDiscovery';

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
