import type { ReactNode } from 'react';
import { Link } from 'react-router';
import { ConsumerLink, StreamLink } from '../streams/links';
import { SequenceLink } from '../streams/messages/MessageTable';
import type { MessageRow } from '../streams/messages/stored';
import { Ago, type Column, path } from '../ui';

const CAUSES = new Map([
  ['max_deliver', 'No deliveries left'],
  ['terminated', 'Terminated'],
]);

function field(headers: string, name: string): string {
  const prefix = `Nats-Dead-Letter-${name}:`;
  const line = headers.split('\n').find((each) => each.startsWith(prefix));
  return line?.slice(prefix.length).trim() ?? '';
}

export const isDeadLetter = (headers: string) => Boolean(field(headers, 'Stream') && field(headers, 'Consumer'));

function causeOf(headers: string) {
  const cause = field(headers, 'Cause');
  const message = field(headers, 'Message');
  if (!cause) return <span className="muted">Not a dead letter</span>;
  return (
    <>
      <strong>{CAUSES.get(cause) ?? cause}</strong>
      {message && `: ${message}`}
    </>
  );
}

function originOf(headers: string) {
  const stream = field(headers, 'Stream');
  const consumer = field(headers, 'Consumer');
  return (
    stream &&
    consumer && (
      <>
        <StreamLink stream={stream} /> / <ConsumerLink stream={stream} consumer={consumer} />
      </>
    )
  );
}

export const LETTER_COLUMNS: Column<MessageRow>[] = [
  { title: 'Sequence', cell: ({ seq }) => <SequenceLink seq={seq} /> },
  { title: 'Cause', kind: 'fill', cell: ({ headers }) => causeOf(headers) },
  { title: 'Failed at', optional: true, cell: ({ headers }) => originOf(headers) },
  { title: 'Original subject', optional: true, cell: ({ headers }) => <code>{field(headers, 'Subject')}</code> },
  { title: 'Deliveries', kind: 'number', optional: true, cell: ({ headers }) => field(headers, 'Deliveries') },
  { title: 'Time', optional: true, cell: ({ time }) => <Ago time={time} /> },
];

export function letterFacts(headers: string): Record<string, ReactNode> {
  const sequence = field(headers, 'Sequence');
  return {
    Cause: causeOf(headers),
    'Failed at': originOf(headers),
    Deliveries: field(headers, 'Deliveries'),
    Original: sequence && (
      <Link to={path`/streams/${field(headers, 'Stream')}?tab=messages&message=${sequence}`}>
        #{sequence} on {field(headers, 'Subject')}
      </Link>
    ),
  };
}
