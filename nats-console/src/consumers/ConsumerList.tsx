import type { ConsumerInfo } from '@nats-io/jetstream';
import { Plus } from 'lucide-react';
import { useLive, useSession } from '../nats';
import { useFindings } from '../overview/use-findings';
import { apiSubject, consumerInfo, listAll } from '../streams/api';
import { type InfoRow, NAMES_REFRESH_MILLIS, searchNames, useInfoPage } from '../streams/info-page';
import { ConsumerLink } from '../streams/links';
import {
  Badge,
  Button,
  Card,
  type Column,
  Empty,
  formatCount,
  Loaded,
  Pager,
  pageOf,
  SearchBox,
  Table,
  useUrlState,
} from '../ui';
import { type Diagnosis, diagnose } from './diagnosis';
import { countMissed } from './missed';
import { StateBadge } from './StateBadge';

type Row = InfoRow<ConsumerInfo> & { stream: string; diagnosis?: Diagnosis };

const COLUMNS: Column<Row>[] = [
  { title: 'Name', cell: ({ stream, name }) => <ConsumerLink stream={stream} consumer={name} /> },
  {
    title: 'State',
    cell: ({ diagnosis, failure }) =>
      diagnosis ? <StateBadge state={diagnosis.state} /> : failure && <Badge tone="bad">Unavailable</Badge>,
  },
  {
    title: 'Why',
    kind: 'fill',
    optional: true,
    cell: ({ diagnosis, failure }) => <span className="muted sentence">{diagnosis?.sentence ?? failure}</span>,
  },
  { title: 'To deliver', kind: 'number', cell: ({ info }) => info && formatCount(info.num_pending) },
  {
    title: 'Ack pending',
    kind: 'number',
    optional: true,
    cell: ({ info }) => info && formatCount(info.num_ack_pending),
  },
  {
    title: 'Redelivered',
    kind: 'number',
    optional: true,
    cell: ({ info }) => info && formatCount(info.num_redelivered),
  },
  { title: 'Missed', kind: 'number', optional: true, cell: ({ info }) => info && formatCount(countMissed(info)) },
];

export function ConsumerList({ stream }: { stream: string }) {
  const [{ search, page }, setUrl] = useUrlState({ search: '', page: '1', view: '' });
  const names = useLive(
    ['consumer names', stream],
    (session) => listAll<string>(session, apiSubject('CONSUMER.NAMES', stream)),
    { refreshMillis: NAMES_REFRESH_MILLIS },
  );
  const found = searchNames(names.data, search);
  const { rows } = useInfoPage(`consumers ${stream}`, pageOf(found, page), (session, name) =>
    consumerInfo(session, stream, name),
  );
  const findings = useFindings({ account: useSession().account, stream });
  const diagnosed = rows.map((row) => ({
    ...row,
    stream,
    diagnosis: row.info && diagnose(row.info, findings),
  }));
  const empty = search ? (
    <Empty title="No consumer matches">Search for a part of a name.</Empty>
  ) : (
    <Empty title="No consumers yet">Create a consumer to deliver the messages to an application.</Empty>
  );
  return (
    <>
      <div className="row spread">
        <SearchBox
          label="Search consumers"
          value={search}
          onChange={(search) => setUrl({ search, page: 1 }, 'replace')}
        />
        <Button
          variant="primary"
          icon={Plus}
          needs={`${apiSubject('CONSUMER.CREATE', stream)}.>`}
          onClick={() => setUrl({ view: 'new-consumer' })}
        >
          New consumer
        </Button>
      </div>
      <Loaded query={names}>
        {() => (
          <Card>
            <Table label="Consumers" columns={COLUMNS} rows={diagnosed} rowKey={({ name }) => name} empty={empty} />
            <Pager page={page} total={found.length} onChange={(page) => setUrl({ page })} />
          </Card>
        )}
      </Loaded>
    </>
  );
}
