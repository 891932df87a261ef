import type { StreamState } from '@nats-io/jetstream';
import { useQueryClient } from '@tanstack/react-query';
import { checkSubject, type Session, useLive } from '../../nats';
import { PAGE_SIZE, useUrlState } from '../../ui';
import { streamInfo } from '../api';
import { firstMessages, lastMessages, type Next, readingAhead } from './paging';
import { getRow, type MessageRow } from './stored';

/** A page begins at `from` or `time`, or ends at `to`. Without any, it is the first page in its order. */
export const NO_POSITION = { from: '', to: '', time: '' };
const DEFAULTS = { ...NO_POSITION, subject: '', order: 'newest', live: '', message: '' };

type View = Omit<typeof DEFAULTS, 'message'>;

export interface MessagePage {
  /** Oldest first. */
  rows: MessageRow[];
  /** The `to` of the older page and the `from` of the newer one, if there may be such pages. */
  older?: number;
  newer?: number;
  state: StreamState;
  /** When the stream was created. */
  created?: string;
}

export const useBrowseState = () => useUrlState(DEFAULTS);

/** The page that the URL selects. It stays as it is until `revision` changes, unless the URL says `live`. */
export function useMessagePage(stream: string, revision?: unknown) {
  const [{ message: _, ...view }] = useBrowseState();
  const queries = useQueryClient();
  const key = ['messages', stream, view, revision];
  return useLive(key, (session, signal) => loadPage(session, stream, view, signal, queries.getQueryData(key)), {
    refreshMillis: view.live ? 1000 : false,
    keepPrevious: true,
  });
}

async function loadPage(session: Session, stream: string, view: View, signal: AbortSignal, shown?: MessagePage) {
  const { state, created } = await streamInfo(session, stream);
  const filter = checkSubject(view.subject || '>', 'filter');
  const next: Next<MessageRow> = async (seq) => {
    signal.throwIfAborted();
    return getRow(session, stream, { seq, next_by_subj: filter });
  };
  const hasGaps = filter !== '>' || state.num_deleted > 0;
  const reader: Reader = (high) => (hasGaps ? next : readingAhead(next, high));
  if (view.live) {
    const isValid = shown?.created === created && hasOnlyGrown(shown.state, state);
    return { ...(await pageUpTo(reader, state, state.last_seq, isValid ? shown : undefined)), created };
  }
  if (view.time) {
    const first = await getRow(session, stream, { start_time: view.time, next_by_subj: filter });
    return pageFrom(reader, state, first?.seq ?? state.last_seq + 1);
  }
  return view.from || (view.order === 'oldest' && !view.to)
    ? pageFrom(reader, state, Math.max(1, state.first_seq, Number(view.from) || 0))
    : pageUpTo(reader, state, Math.min(state.last_seq, Number(view.to) || Infinity));
}

/** Gets messages, and may read ahead up to `high`. */
type Reader = (high: number) => Next<MessageRow>;

async function pageFrom(reader: Reader, state: StreamState, from: number): Promise<MessagePage> {
  const found = await firstMessages(
    reader(Math.min(state.last_seq, from + PAGE_SIZE)),
    from,
    state.last_seq,
    PAGE_SIZE + 1,
  );
  const older = state.messages > 0 && from > state.first_seq ? from - 1 : undefined;
  return { rows: found.slice(0, PAGE_SIZE), older, newer: found[PAGE_SIZE]?.seq, state };
}

/** Gets only what is newer than the page `shown`. */
async function pageUpTo(reader: Reader, state: StreamState, to: number, shown?: MessagePage): Promise<MessagePage> {
  const low = Math.max(state.first_seq, (shown?.state.last_seq ?? 0) + 1);
  const kept = shown?.rows.filter(({ seq }) => seq >= state.first_seq) ?? [];
  const found = [...kept, ...(await lastMessages(reader(to), low, to, PAGE_SIZE + 1))];
  const older = found.at(-PAGE_SIZE - 1)?.seq ?? (found.length === PAGE_SIZE ? shown?.older : undefined);
  return { rows: found.slice(-PAGE_SIZE), older, newer: to < state.last_seq ? to + 1 : undefined, state };
}

function hasOnlyGrown(before: StreamState, now: StreamState): boolean {
  return now.last_seq >= before.last_seq && now.num_deleted === before.num_deleted;
}
