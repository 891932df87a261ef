import type { ConsumerInfo } from '@nats-io/jetstream';
import { useQueryClient } from '@tanstack/react-query';
import { ChevronRight, ChevronsLeft } from 'lucide-react';
import { useState } from 'react';
import { requestJson, type Session, useLive, useSession } from '../nats';
import { apiSubject, streamInfo } from '../streams/api';
import { forEachLimited } from '../streams/concurrency';
import { MessageDrawer } from '../streams/messages/MessageDrawer';
import { SequenceLink } from '../streams/messages/MessageTable';
import { getRow } from '../streams/messages/stored';
import {
  Ago,
  Badge,
  Button,
  Card,
  type Column,
  Empty,
  formatAgo,
  formatCount,
  IconButton,
  Loaded,
  PAGE_SIZE,
  Table,
  useUrlState,
} from '../ui';
import { AckDialog } from './AckDialog';
import { type Ack, ackPrefixOf, obstacleTo } from './acks';
import type { Pending, PendingPage } from './pending';

const STATES = {
  delivered: <Badge>Awaits ack</Badge>,
  queued: <Badge tone="warn">Awaits redelivery</Badge>,
  delayed: <Badge tone="warn">Delayed by nak</Badge>,
  deferred: <Badge tone="info">Deferred</Badge>,
  held: <Badge tone="bad">Awaits dead letter</Badge>,
  exhausted: <Badge tone="bad">No deliveries left</Badge>,
};

const COLUMNS: Column<Pending>[] = [
  { title: 'Sequence', cell: ({ seq }) => <SequenceLink seq={seq} /> },
  { title: 'State', cell: ({ state }) => STATES[state] },
  { title: 'Deliveries', kind: 'number', cell: ({ deliveries }) => formatCount(deliveries) },
  {
    title: 'Last activity',
    optional: true,
    cell: ({ last_active, due }) =>
      last_active && (
        <>
          <Ago time={last_active} />
          {due && `, due ${formatAgo(due)}`}
        </>
      ),
  },
  { title: 'Subject', optional: true, cell: ({ message }) => <code>{message?.subject}</code> },
  {
    title: 'Payload',
    kind: 'fill',
    optional: true,
    cell: ({ message }) => <code className="muted">{message?.preview}</code>,
  },
];

export function PendingMessages({ info, redelivered }: { info: ConsumerInfo; redelivered: boolean }) {
  const [{ from }, setUrl] = useUrlState({ from: '' });
  const query = usePendingPage(info, { from: Number(from) || 0, redelivered, limit: PAGE_SIZE });
  const retention = useRetention(info.stream_name);
  // Not in the row, which a refresh may remove.
  const [asked, setAsked] = useState<{ ack: Ack; pending: Pending }>();
  const buttonOf = (ack: Ack, verb: string, pending: Pending) => {
    const obstacle = obstacleTo(ack, info, pending);
    return (
      <Button
        variant="quiet"
        aria-label={`${verb} message ${pending.seq}`}
        needs={`${ackPrefixOf(info)}.>`}
        disabled={Boolean(obstacle)}
        title={obstacle}
        onClick={() => setAsked({ ack, pending })}
      >
        {verb}
      </Button>
    );
  };
  const actions: Column<Pending> = {
    title: 'Actions',
    kind: 'number',
    cell: (pending) => (
      <>
        {buttonOf('retry', 'Retry', pending)}
        {buttonOf('skip', 'Skip', pending)}
      </>
    ),
  };
  const empty = redelivered ? (
    <Empty title="No redelivered messages">A message is listed here from its second delivery until its ack.</Empty>
  ) : (
    <Empty title="No pending messages">A message is listed here from its delivery until its ack.</Empty>
  );
  return (
    <>
      <Loaded query={query}>
        {({ messages, total, next }) => (
          <Card>
            <Table
              label="Pending messages"
              columns={[...COLUMNS, actions]}
              rows={messages}
              rowKey={({ seq }) => seq}
              empty={empty}
            />
            {(from || next) && (
              <div className="pager row end">
                <span className="muted">
                  {messages.length} of {formatCount(total)}
                </span>
                <IconButton
                  icon={ChevronsLeft}
                  label="First page"
                  disabled={!from}
                  onClick={() => setUrl({ from: '' })}
                />
                <IconButton
                  icon={ChevronRight}
                  label="Next page"
                  disabled={!next}
                  onClick={() => setUrl({ from: next })}
                />
              </div>
            )}
          </Card>
        )}
      </Loaded>
      <MessageDrawer stream={info.stream_name} />
      {asked && <AckDialog {...asked} info={info} retention={retention} onClose={() => setAsked(undefined)} />}
    </>
  );
}

/** Undefined for a user who may see only the consumer. */
function useRetention(stream: string) {
  const enabled = useSession().mayPublish(apiSubject('STREAM.INFO', stream));
  return useLive(['stream', stream], (session) => streamInfo(session, stream), { enabled }).data?.config.retention;
}

/** Gets each message once, and none for a user who may see only the consumer. */
function usePendingPage({ stream_name: stream, name, created }: ConsumerInfo, request: object) {
  const queries = useQueryClient();
  const key = ['pending', stream, name, created, request];
  const load = async (session: Session, signal: AbortSignal) => {
    const page = await requestJson<PendingPage>(session.nc, apiSubject('CONSUMER.PENDING', stream, name), request);
    if (!session.mayPublish(apiSubject('STREAM.MSG.GET', stream))) return page;
    const known = new Map(queries.getQueryData<PendingPage>(key)?.messages.map(({ seq, message }) => [seq, message]));
    await forEachLimited(page.messages, signal, async (pending) => {
      pending.message = known.get(pending.seq) ?? (await getRow(session, stream, { seq: pending.seq }));
    });
    return page;
  };
  return useLive(key, load, { keepPrevious: true });
}
