import { Card, type Column, formatNanos, Pager, pageOf, Table, useUrlState } from '../../ui';
import type { Operation } from '../assets/jsz';

const COLUMNS: Column<Operation>[] = [
  { title: 'Kind', cell: ({ kind }) => kind },
  { title: 'Stream', cell: ({ account, stream }) => (stream ? `${account} > ${stream}` : '–') },
  { title: 'State', cell: ({ state }) => state.replaceAll('_', ' ') },
  {
    title: 'Waits for',
    kind: 'fill',
    optional: true,
    cell: ({ waits_for, last_error }) => (last_error ? `${waits_for}, after: ${last_error}` : waits_for),
  },
  { title: 'In this state', kind: 'number', optional: true, cell: ({ state_age }) => formatNanos(state_age) },
  { title: 'Age', kind: 'number', cell: ({ age }) => formatNanos(age) },
];

export function OperationsCard({ operations }: { operations: Operation[] }) {
  const [{ operations: page }, update] = useUrlState({ operations: '1' });
  const title = 'Operations in progress';
  return (
    operations.length > 0 && (
      <Card title={title}>
        <Table
          label={title}
          columns={COLUMNS}
          rows={pageOf(operations, page)}
          rowKey={(row) => operations.indexOf(row)}
        />
        <Pager page={page} total={operations.length} onChange={(next) => update({ operations: next })} />
      </Card>
    )
  );
}
