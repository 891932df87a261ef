import { hashKey, keepPreviousData, type Query, useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState } from 'react';
import { type Session, useSession } from './session';

const REFRESH_MILLIS = 3000;
/** Results can hold payloads, so those that no page shows are dropped soon. */
const UNUSED_MILLIS = 30_000;
const SAMPLES_MAX = 600;

interface Polling {
  /** False loads once. */
  refreshMillis?: number | false;
  enabled?: boolean;
  /** Shows the result of the previous key while the next loads: for paging and searching. */
  keepPrevious?: boolean;
}

const lastErrors = new WeakMap<Query, Error>();

/** Loads data, and again every few seconds while the page is visible. An `error` stays until a load succeeds. */
export function useLive<T>(
  key: unknown[],
  load: (session: Session, signal: AbortSignal) => Promise<T>,
  { refreshMillis = REFRESH_MILLIS, enabled, keepPrevious }: Polling = {},
) {
  const session = useSession();
  const cache = useQueryClient().getQueryCache();
  const result = useQuery<T>({
    queryKey: key,
    queryFn: ({ signal }) => load(session, signal),
    refetchInterval: refreshMillis,
    gcTime: UNUSED_MILLIS,
    refetchOnWindowFocus: refreshMillis !== false,
    enabled,
    placeholderData: keepPrevious ? keepPreviousData : undefined,
  });
  // A query that has never succeeded forgets its error at each new attempt, and would look healthy until that fails.
  const query = cache.get(hashKey(key));
  if (query && result.error) lastErrors.set(query, result.error);
  const lastError = query && query.state.data === undefined ? lastErrors.get(query) : undefined;
  return lastError && !result.error ? { ...result, error: lastError } : result;
}

export interface Sample<T> {
  time: number;
  value: T;
}

/** The recent results of a query, oldest first. They outlast a visit to another page. */
export function useHistory<T, V>(
  name: string,
  { data, dataUpdatedAt }: { data: T | undefined; dataUpdatedAt: number },
  pick: (data: T) => V,
): Sample<V>[] {
  const queries = useQueryClient();
  const [none] = useState<Sample<V>[]>([]);
  const samples =
    useQuery<Sample<V>[]>({ queryKey: ['history', name], queryFn: () => none, enabled: false }).data ?? none;
  useEffect(() => {
    if (data !== undefined && dataUpdatedAt > (samples.at(-1)?.time ?? 0)) {
      queries.setQueryData(
        ['history', name],
        [...samples.slice(1 - SAMPLES_MAX), { time: dataUpdatedAt, value: pick(data) }],
      );
    }
  });
  return samples;
}

/** The change of a counter per second at each sample; null at the first, and where the counter was reset. */
export function ratesOf<T>(samples: Sample<T>[], counter: (value: T) => number): (number | null)[] {
  return samples.map((sample, i) => {
    const earlier = samples[i - 1];
    const rate = earlier
      ? (1000 * (counter(sample.value) - counter(earlier.value))) / (sample.time - earlier.time)
      : -1;
    return rate < 0 ? null : rate;
  });
}
