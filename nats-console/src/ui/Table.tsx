import { ChevronLeft, ChevronRight } from 'lucide-react';
import type { ReactNode } from 'react';
import { IconButton } from './controls';
import { formatCount } from './format';

export const PAGE_SIZE = 25;

export interface Column<Row> {
  title: string;
  cell: (row: Row) => ReactNode;
  /** `number` aligns to the right; `fill` takes the remaining width and cuts its text. */
  kind?: 'number' | 'fill';
  /** Left out on narrow screens. */
  optional?: boolean;
}

interface TableProps<Row> {
  label: string;
  columns: Column<Row>[];
  rows: Row[];
  rowKey: (row: Row) => string | number;
  empty?: ReactNode;
}

export function Table<Row>({ label, columns, rows, rowKey, empty }: TableProps<Row>) {
  if (rows.length === 0) {
    return empty;
  }
  return (
    <div className="table">
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map(({ title, kind, optional }) => (
              <th key={title} scope="col" className={kind} data-optional={optional}>
                {title}
              </th>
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
