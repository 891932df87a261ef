interface Recent {
  account?: string;
  stream?: string;
  consumer?: string;
  party?: string;
  count: number;
  first: string;
  last: string;
  error: string;
}

export interface Refusalz {
  server_name: string;
  causes: { cause: string; total: number; remedy: string; recent: Recent[] }[];
}

export type Refusal = Recent & { server: string };

export interface Cause {
  cause: string;
  total: number;
  remedy: string;
  /** The latest first. */
  recent: Refusal[];
}

const timeOf = (refusal?: Refusal) => (refusal ? Date.parse(refusal.last) : 0);

/** Adds up the servers. The cause that has occurred last comes first. */
export function byCause(pages: Refusalz[]): Cause[] {
  const causes = new Map<string, Cause>();
  for (const { server_name: server, causes: own } of pages) {
    for (const { cause, total, remedy, recent } of own) {
      const sum = causes.get(cause);
      const all = [...(sum?.recent ?? []), ...recent.map((each) => ({ ...each, server }))];
      causes.set(cause, {
        cause,
        remedy,
        total: total + (sum?.total ?? 0),
        recent: all.sort((a, b) => timeOf(b) - timeOf(a)),
      });
    }
  }
  return [...causes.values()].sort((a, b) => timeOf(b.recent[0]) - timeOf(a.recent[0]) || b.total - a.total);
}

/** The causes that have the text in their name, and of the others the refusals that have it. */
export function matching(causes: Cause[], search: string): Cause[] {
  const has = (...texts: (string | undefined)[]) => texts.join(' ').toLowerCase().includes(search.trim().toLowerCase());
  return causes.flatMap((each) => {
    if (has(each.cause)) return [each];
    const recent = each.recent.filter((row) =>
      has(row.server, row.account, row.stream, row.consumer, row.party, row.error),
    );
    return recent.length > 0 ? [{ ...each, recent }] : [];
  });
}
