import { errors, headers } from '@nats-io/nats-core';
import { useQueryClient } from '@tanstack/react-query';
import { checkSubject, requestAll, type Session, useLive } from '../nats';

export interface ServerId {
  id: string;
  name: string;
  cluster?: string;
}

export interface Answer<T> {
  server: ServerId & { time: string };
  data: T;
}

export interface Answers<T> {
  answers: Answer<T>[];
  /** The names of the servers that have not responded, or with an error. */
  silent: string[];
}

interface Traffic {
  msgs: number;
  bytes: number;
}

export type AccountTraffic = Traffic & Partial<Record<'routes' | 'gateways' | 'leafs', Traffic>>;

export interface AccountStatz {
  account_statz: { conns: number; sent: AccountTraffic; received: AccountTraffic }[];
}

/** Longer than a server waits for its own streams. */
const PING_MILLIS = 2500;
const RESPONSE_MILLIS = 6000;

export const byName = (a: { name: string }, b: { name: string }) => collator.compare(a.name, b.name);
const collator = new Intl.Collator('en', { numeric: true });

export const sum = <T>(items: T[], pick: (item: T) => number | undefined) =>
  items.reduce((total, item) => total + (pick(item) ?? 0), 0);

/** The change of a counter per second, unless it is new or was reset. */
export function rateOf(now: number, before: number | undefined, millis: number): number | undefined {
  return before !== undefined && now >= before && millis > 0 ? (1000 * (now - before)) / millis : undefined;
}

const UNITS: Record<string, number> = { ns: 1, µs: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9 };

/** Reads one of Go's durations, such as `1m2.5s`. */
export function nanosOf(duration = ''): number {
  return sum(
    [...duration.matchAll(/([\d.]+)([^\d.]+)/g)],
    ([, value, unit = '']) => Number(value) * (UNITS[unit] ?? 0),
  );
}

/** The servers that respond to this user. */
export async function discover(session: Session): Promise<ServerId[]> {
  const responses = session.serverApi ? await ping(session) : await accountStatistics(session);
  return responses.map(({ server: { id, name, cluster } }) => ({ id, name, cluster })).sort(byName);
}

export const useServerIds = () => useLive(['server-ids'], discover, { refreshMillis: 10_000 });

async function ping(session: Session) {
  type Statsz = { server: ServerId; statsz?: { active_servers?: number } };
  const isComplete = (all: Statsz[]) => all.every(({ statsz }) => all.length >= (statsz?.active_servers ?? Infinity));
  return some(
    await requestAll(session, `${session.serverApi}.PING`, undefined, { isComplete, waitMillis: PING_MILLIS }),
  );
}

/** An account is not told how many servers there are, so this waits for a fixed time. */
export async function accountStatistics(session: Session): Promise<Answer<AccountStatz>[]> {
  const responses = await requestAll<Answer<AccountStatz>>(
    session,
    '$SYS.REQ.ACCOUNT.PING.STATZ',
    { include_unused: true },
    { waitMillis: 1000 },
  );
  return some(responses.filter(({ server, data }) => server && data?.account_statz));
}

function some<T>(responses: T[]): T[] {
  if (responses.length === 0) {
    throw new Error('No server has responded. Check their load, and that the system account is not disabled.');
  }
  return responses;
}

/** Requests an endpoint such as `VARZ` from each of the servers. */
export async function askAll<T>(
  session: Session,
  servers: ServerId[],
  endpoint: string,
  options: object = {},
): Promise<Answers<T>> {
  const start = Date.now();
  const responses = session.serverApi
    ? (
        await Promise.all(
          servers.map(({ id }) => askServer<T>(session, `${session.serverApi}.${id}.${endpoint}`, options)),
        )
      ).flat()
    : await askAsAccount<T>(session, servers, endpoint, options);
  const answers = responses.filter(({ data }) => data).sort((a, b) => byName(a.server, b.server));
  const answered = new Set(answers.map(({ server }) => server.id));
  const silent = servers.filter(({ id }) => !answered.has(id)).map(({ name }) => name);
  if (silent.length > 0) await session.ownServer.check(start);
  return { answers, silent };
}

/** Asks for compression, because a response from a leaf node has to stay below `max_payload`. */
async function askServer<T>({ nc }: Session, subject: string, options: object): Promise<Answer<T>[]> {
  const accept = headers();
  accept.set('Accept-Encoding', 'gzip');
  try {
    const message = await nc.request(checkSubject(subject), JSON.stringify(options), {
      headers: accept,
      timeout: RESPONSE_MILLIS,
    });
    if (message.headers?.get('Content-Encoding') !== 'gzip') return [message.json()];
    return [
      await new Response(new Response(message.data.slice()).body?.pipeThrough(new DecompressionStream('gzip'))).json(),
    ];
  } catch (error) {
    if (error instanceof errors.TimeoutError || (error instanceof errors.RequestError && error.isNoResponders()))
      return [];
    throw error;
  }
}

/** An account cannot address a server by its id. */
async function askAsAccount<T>(session: Session, servers: ServerId[], endpoint: string, options: object) {
  const ids = new Set(servers.map(({ id }) => id));
  const wanted = (all: Answer<T>[]) => all.filter(({ server }) => ids.has(server?.id));
  const filter = servers.length === 1 ? { server_name: servers[0]?.name, exact_match: true } : {};
  const gathering = { isComplete: (all: Answer<T>[]) => wanted(all).length >= ids.size, waitMillis: RESPONSE_MILLIS };
  return wanted(await requestAll(session, `$SYS.REQ.ACCOUNT.PING.${endpoint}`, { ...options, ...filter }, gathering));
}

/** A live query that compares with its previous result. */
export function useCompared<T>(
  name: string,
  load: (session: Session, previous: T | undefined, signal: AbortSignal) => Promise<T>,
  polling?: Parameters<typeof useLive>[2],
) {
  const queries = useQueryClient();
  return useLive([name], (session, signal) => load(session, queries.getQueryData<T>([name]), signal), polling);
}
