import type { Column } from './Table';
import { useUrlState } from './url';

const collator = new Intl.Collator('en', { numeric: true });

export interface Sorting {
  /** The title of a column; empty for the order in which the rows come. */
  by: string;
  isDescending: boolean;
  toggle(title: string, startsDescending: boolean): void;
}

/** The order in the URL: a column's title, after a minus for descending. */
export function useSorting(initial = ''): Sorting {
  const [{ sort }, setUrl] = useUrlState({ sort: initial, page: '1' });
  const by = sort.replace(/^-/, '');
  const isDescending = by !== sort;
  return {
    by,
    isDescending,
    toggle: (title, startsDescending) =>
      setUrl({ sort: (title === by ? !isDescending : startsDescending) ? `-${title}` : title, page: 1 }),
  };
}

/** Rows without a value come last in both directions. */
export function sorted<Row>(rows: Row[], columns: Column<Row>[], { by, isDescending }: Sorting): Row[] {
  const rank = columns.find(({ title }) => title === by)?.rank;
  if (!rank) return rows;
  return rows.toSorted((one, other) => {
    const [a, b] = [rank(one), rank(other)];
    if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
    const order = typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(String(a), String(b));
    return isDescending ? -order : order;
  });
}
