import { Link } from 'react-router';
import {
  Card,
  type Column,
  formatBytes,
  formatCount,
  formatNanos,
  formatRate,
  Pager,
  pageOf,
  path,
  Table,
  useUrlState,
} from '../../ui';
import { formatByteRate } from '../TrafficCharts';
import type { ServerLink } from './links';

const KINDS = { route: 'Route', gateway: 'Gateway', leaf: 'Leaf node', hub: 'Hub' };

export const serverLink = (name: string) => <Link to={path`/servers/${name}`}>{name}</Link>;

const COLUMNS: Column<ServerLink>[] = [
  { title: 'Kind', optional: true, cell: ({ kind }) => KINDS[kind] },
  { title: 'From', cell: ({ from }) => serverLink(from) },
  { title: 'To', kind: 'fill', cell: ({ kind, to }) => (kind === 'gateway' ? `Cluster ${to}` : serverLink(to)) },
  { title: 'Connections', kind: 'number', optional: true, cell: ({ connections }) => formatCount(connections) },
  {
    title: 'Messages',
    kind: 'number',
    cell: ({ messageRate }) => (messageRate === undefined ? '–' : formatRate(messageRate)),
  },
  {
    title: 'Data',
    kind: 'number',
    optional: true,
    cell: ({ byteRate }) => (byteRate === undefined ? '–' : formatByteRate(byteRate)),
  },
  { title: 'Pending', kind: 'number', optional: true, cell: ({ pendingBytes }) => formatBytes(pendingBytes) },
  { title: 'Round trip', kind: 'number', cell: ({ rttNanos }) => (rttNanos ? formatNanos(rttNanos) : '–') },
];

export function LinksCard({ links }: { links: ServerLink[] }) {
  const [{ links: page }, update] = useUrlState({ links: '1' });
  return (
    links.length > 0 && (
      <Card title="Links">
        <Table label="Links" columns={COLUMNS} rows={pageOf(links, page)} rowKey={({ id }) => id} />
        <Pager page={page} total={links.length} onChange={(next) => update({ links: next })} />
      </Card>
    )
  );
}
