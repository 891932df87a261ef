import { ChevronLeft, ChevronRight } from 'lucide-react';
import type { ReactNode } from 'react';
import { Link, useSearchParams } from 'react-router';
import { Button, Card, type Column, Empty, Table } from '../../ui';
import { type MessagePage, NO_POSITION, useBrowseState } from './browse';
import type { MessageRow } from './stored';

export function SequenceLink({ seq }: { seq: number }) {
  const [params] = useSearchParams();
  const search = new URLSearchParams({ ...Object.fromEntries(params), message: String(seq) });
  return (
    <Link to={`?${search}`} aria-label={`Message ${seq}`}>
      #{seq}
    </Link>
  );
}

export function MessageTable({
  page,
  columns,
  empty,
}: {
  page: MessagePage;
  columns: Column<MessageRow>[];
  empty: ReactNode;
}) {
  const [{ order }, setUrl] = useBrowseState();
  const go = (position: { from?: number; to?: number }) => setUrl({ ...NO_POSITION, live: '', ...position });
  const older = { children: 'Older', disabled: !page.older, onClick: () => go({ to: page.older }) };
  const newer = { children: 'Newer', disabled: !page.newer, onClick: () => go({ from: page.newer }) };
  const [previous, next] = order === 'oldest' ? [older, newer] : [newer, older];
  const noMatch = <Empty title="No message matches">Try another subject, sequence or time.</Empty>;
  return (
    <Card>
      <Table
        label="Messages"
        columns={columns}
        rows={order === 'oldest' ? page.rows : page.rows.toReversed()}
        rowKey={({ seq }) => seq}
        empty={page.state.messages > 0 ? noMatch : empty}
      />
      {(page.older || page.newer) && (
        <div className="pager row end">
          <Button variant="quiet" icon={ChevronLeft} {...previous} />
          <Button variant="quiet" {...next}>
            {next.children} <ChevronRight />
          </Button>
        </div>
      )}
    </Card>
  );
}
