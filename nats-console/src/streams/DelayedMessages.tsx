import type { StreamInfo } from '@nats-io/jetstream';
import { useRef } from 'react';
import { Link } from 'react-router';
import { requestJson, type Session, useLive } from '../nats';
import { Card, type Column, Facts, formatCount, formatTime, Table } from '../ui';
import { apiSubject } from './api';
import { forEachLimited } from './concurrency';
import { firstMessages } from './messages/paging';
import { getRow, type MessageRow } from './messages/stored';

const SUBJECTS = '$JS.DELAYED.*';
const SHOWN = 10;
/** Only a message itself says when it is due, so each has to be read once. */
const SORTED_MAX = 1000;
/** The server visits every waiting message to count them. */
const REFRESH_MILLIS = 15_000;
/** An offset beyond all subjects, so that the response has only their number. */
const NO_PAGE = 2 ** 31 - 1;

function valueAfter(start: string, { headers }: MessageRow) {
  return headers
    .split('\n')
    .find((line) => line.startsWith(start))
    ?.slice(start.length)
    .trim();
}

const dueOf = (row: MessageRow) => valueAfter('Nats-Schedule: @at', row) ?? '';

const dueTime = (row: MessageRow) => dueOf(row) && formatTime(dueOf(row));

const COLUMNS: Column<MessageRow>[] = [
  { title: 'Sequence', cell: ({ seq }) => <Link to={`?tab=messages&message=${seq}`}>#{seq}</Link> },
  { title: 'Target', kind: 'fill', cell: (row) => <code>{valueAfter('Nats-Schedule-Target:', row)}</code> },
  { title: 'Due', cell: dueTime },
];

/** `known` has the rows of the previous call by subject, which is unique to a message. */
async function dueNext(session: Session, stream: string, known: Map<string, MessageRow>, signal: AbortSignal) {
  const { state } = await requestJson<StreamInfo>(session.nc, apiSubject('STREAM.INFO', stream), {
    subjects_filter: SUBJECTS,
  });
  const waiting = state.subjects ?? {};
  for (const subject of known.keys()) if (!(subject in waiting)) known.delete(subject);
  const unknown = Object.keys(waiting).filter((subject) => !known.has(subject));
  await forEachLimited(unknown, signal, async (subject) => {
    const row = await getRow(session, stream, { last_by_subj: subject });
    if (row) known.set(subject, row);
  });
  return [...known.values()]
    .sort((a, b) => Date.parse(dueOf(a)) - Date.parse(dueOf(b)) || a.seq - b.seq)
    .slice(0, SHOWN);
}

async function load(session: Session, stream: string, known: Map<string, MessageRow>, signal: AbortSignal) {
  const { total = 0, state } = await requestJson<StreamInfo & { total?: number }>(
    session.nc,
    apiSubject('STREAM.INFO', stream),
    { subjects_filter: SUBJECTS, offset: NO_PAGE },
  );
  if (total > 0 && total <= SORTED_MAX) return { total, rows: await dueNext(session, stream, known, signal) };
  const next = (seq: number) => getRow(session, stream, { seq, next_by_subj: SUBJECTS });
  return { total, rows: await firstMessages(next, state.first_seq, state.last_seq, Math.min(total, SHOWN)) };
}

/** Shown only while delayed messages wait in the stream. */
export function DelayedMessages({ info: { config } }: { info: StreamInfo }) {
  const known = useRef(new Map<string, MessageRow>());
  const { data } = useLive(
    ['stream', config.name, 'delayed'],
    (session, signal) => load(session, config.name, known.current, signal),
    {
      refreshMillis: REFRESH_MILLIS,
      enabled: Boolean(config.allow_msg_schedules || config.mirror),
    },
  );
  if (!data?.total) return null;
  return (
    <Card title="Delayed messages">
      <Facts
        facts={{
          Waiting: formatCount(data.total),
          Shown: data.total > SHOWN && (
            <>
              The {SHOWN} {data.total > SORTED_MAX ? 'oldest, because there are too many to sort' : 'that are due next'}
              . <Link to={`?${new URLSearchParams({ tab: 'messages', subject: SUBJECTS })}`}>Browse all</Link>
            </>
          ),
        }}
      />
      <Table label="Delayed messages" columns={COLUMNS} rows={data.rows} rowKey={({ seq }) => seq} empty={null} />
    </Card>
  );
}
