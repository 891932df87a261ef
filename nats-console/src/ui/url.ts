import { useParams, useSearchParams } from 'react-router';

/** A path whose values are encoded: path`/streams/${name}`. */
export function path(parts: TemplateStringsArray, ...values: (string | number)[]): string {
  return String.raw(parts, ...values.map((value) => encodeURIComponent(String(value).toWellFormed())));
}

/** State in the URL's query. A value that equals its default is left out. */
export function useUrlState<K extends string>(
  defaults: Record<K, string>,
): [Record<K, string>, (changes: Partial<Record<K, string | number>>, history?: 'push' | 'replace') => void] {
  const [params, setParams] = useSearchParams();
  const state = { ...defaults };
  for (const key in defaults) {
    state[key] = params.get(key) ?? defaults[key];
  }
  return [
    state,
    (changes, history = 'push') => {
      const next = new URLSearchParams(params);
      for (const key in changes) {
        const value = String(changes[key] ?? defaults[key]);
        if (value === defaults[key]) {
          next.delete(key);
        } else {
          next.set(key, value);
        }
      }
      setParams(next, { replace: history === 'replace' });
    },
  ];
}

/** The names in the path. The router turns a name's own `%2F` into a slash, which no stream or consumer has. */
export function useNames(): Partial<Record<string, string>> {
  return Object.fromEntries(Object.entries(useParams()).map(([key, name]) => [key, name?.replaceAll('/', '%2F')]));
}
