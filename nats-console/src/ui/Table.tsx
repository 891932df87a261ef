import { ArrowDown, ArrowUp, ChevronLeft, ChevronRight } from 'lucide-react';
import type { ReactNode } from 'react';
import { IconButton } from './controls';
import { formatCount } from './format';
import type { Sorting } from './sorting';

export const PAGE_SIZE = 25;

export interface Column<Row> {
  title: string;
  cell: (row: Row) => ReactNode;
  /** `number` aligns to the right; `fill` takes the remaining width and cuts its text. */
  kind?: 'number' | 'fill';
  /** Left out on narrow screens. */
  optional?: boolean;
  /** What the column sorts by. */
  rank?: (row: Row) => number | string | undefined;
}

interface TableProps<Row> {
  label: string;
  columns: Column<Row>[];
  rows: Row[];
  rowKey: (row: Row) => string | number;
  empty?: ReactNode;
  /** The caller sorts, since it may show only a page of its rows. */
  sorting?: Sorting;
}

export function Table<Row>({ label, columns, rows, rowKey, empty, sorting }: TableProps<Row>) {
  if (rows.length === 0) {
    return empty;
  }
  return (
    <div className="table">
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading key={column.title} column={column} sorting={sorting} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={rowKey(row)}>
              {columns.map(({ title, kind, optional, cell }) => (
                <td key={title} className={kind} data-optional={optional}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Heading<Row>({
  column: { title, kind, optional, rank },
  sorting,
}: {
  column: Column<Row>;
  sorting?: Sorting;
}) {
  const direction = sorting?.isDescending ? 'descending' : 'ascending';
  const isSorted = sorting?.by === title;
  return (
    <th scope="col" className={kind} data-optional={optional} aria-sort={isSorted ? direction : undefined}>
      {sorting && rank ? (
        <button type="button" className="link" onClick={() => sorting.toggle(title, kind === 'number')}>
          {title} {isSorted && (sorting.isDescending ? <ArrowDown /> : <ArrowUp />)}
        </button>
      ) : (
        title
      )}
    </th>
  );
}

/** The number of a page, from 1, within those that exist. */
export function pageNumber(page: string | number, total = Number.POSITIVE_INFINITY): number {
  return Math.max(1, Math.min(Math.floor(Number(page)) || 1, Math.ceil(total / PAGE_SIZE)));
}

export function pageOf<Row>(rows: Row[], page: string | number): Row[] {
  const end = pageNumber(page, rows.length) * PAGE_SIZE;
  return rows.slice(end - PAGE_SIZE, end);
}

export function Pager({
  page,
  total,
  onChange,
}: {
  page: string | number;
  total: number;
  onChange: (page: number) => void;
}) {
  const current = pageNumber(page, total);
  const end = current * PAGE_SIZE;
  return (
    total > PAGE_SIZE && (
      <div className="pager row end">
        <span className="muted">
          {formatCount(end - PAGE_SIZE + 1)}–{formatCount(Math.min(end, total))} of {formatCount(total)}
        </span>
        <IconButton
          icon={ChevronLeft}
          label="Previous page"
          disabled={current === 1}
          onClick={() => onChange(current - 1)}
        />
        <IconButton
          icon={ChevronRight}
          label="Next page"
          disabled={end >= total}
          onClick={() => onChange(current + 1)}
        />
      </div>
    )
  );
}
