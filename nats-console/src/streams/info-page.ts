import type { StreamInfo } from '@nats-io/jetstream';
import { explain, type Session, useLive } from '../nats';
import { apiSubject, listAll } from './api';

export const NAMES_REFRESH_MILLIS = 10_000;

/** Has neither an info nor a failure while it loads. */
export interface InfoRow<Info> {
  name: string;
  info?: Info;
  failure?: string;
}

export function searchNames(names: string[] | undefined, search: string): string[] {
  const wanted = search.trim().toLowerCase();
  return (names ?? []).filter((name) => name.toLowerCase().includes(wanted));
}

/** Loads the infos of the visible names. One that is offline or forbidden fails only its own row. */
export function useInfoPage<Info>(
  key: string,
  names: string[],
  load: (session: Session, name: string) => Promise<Info>,
) {
  const loadRow = (session: Session, name: string): Promise<InfoRow<Info>> =>
    load(session, name).then(
      (info) => ({ name, info }),
      (error) => ({ name, failure: explain(error) }),
    );
  const query = useLive(
    ['info page', key, names],
    (session) => Promise.all(names.map((name) => loadRow(session, name))),
    { keepPrevious: true },
  );
  const rows = names.map((name): InfoRow<Info> => query.data?.find((row) => row.name === name) ?? { name });
  return { query, rows };
}

/** The infos of all streams by name, for an order that the names alone do not give. */
export function useAllStreams(enabled: boolean) {
  const load = async (session: Session) =>
    new Map((await listAll<StreamInfo>(session, apiSubject('STREAM.LIST'))).map((info) => [info.config.name, info]));
  return useLive(['all streams'], load, { enabled, refreshMillis: NAMES_REFRESH_MILLIS });
}
