import { Scale } from 'lucide-react';
import { useId, useState } from 'react';
import { explain, requestJson, useLive, useSession } from '../../nats';
import { brokerSubject } from '../../streams/api';
import {
  Badge,
  Button,
  Card,
  type Column,
  Dialog,
  ErrorNotice,
  formatBytes,
  formatCount,
  Loaded,
  Notice,
  Pager,
  pageOf,
  plural,
  Table,
  type Tone,
  useAction,
} from '../../ui';

const PLAN = brokerSubject('REBALANCE.PLAN');
const STATUS = brokerSubject('REBALANCE.STATUS');
const CANCEL = brokerSubject('REBALANCE.CANCEL');

/** The meta leader asks other servers for the sizes of the streams. */
const TIMEOUT_MILLIS = 30_000;

interface Move {
  account: string;
  stream: string;
  from: string;
  to: string;
  bytes?: number;
  state: keyof typeof MOVE_STATES;
}

interface Rebalance {
  id?: string;
  state: 'none' | 'planned' | keyof typeof STATES;
  reason?: string;
  moves: Move[];
  servers: { name: string; before?: number; after?: number }[];
}

const STATES = {
  running: { title: 'Rebalancing', tone: 'info' },
  done: { title: 'The last rebalance is done', tone: 'good' },
  canceled: { title: 'The last rebalance was canceled', tone: 'neutral' },
  failed: { title: 'The last rebalance has failed', tone: 'bad' },
} satisfies Record<string, { title: string; tone: Tone }>;

const MOVE_STATES = {
  waiting: <Badge>Waiting</Badge>,
  moving: <Badge tone="info">Moving</Badge>,
  done: <Badge tone="good">Done</Badge>,
  skipped: <Badge>Skipped</Badge>,
};

const MOVE_COLUMNS: Column<Move>[] = [
  { title: 'Stream', cell: ({ stream }) => stream },
  { title: 'Account', kind: 'fill', optional: true, cell: ({ account }) => account },
  {
    title: 'Move',
    cell: ({ from, to }) => (
      <span className="nowrap">
        {from} → {to}
      </span>
    ),
  },
  { title: 'Size', kind: 'number', cell: ({ bytes = 0 }) => formatBytes(bytes) },
];
const STATE_COLUMN: Column<Move> = { title: 'State', cell: ({ state }) => MOVE_STATES[state] };

const SERVER_COLUMNS: Column<Rebalance['servers'][number]>[] = [
  { title: 'Server', kind: 'fill', cell: ({ name }) => name },
  { title: 'Replicas now', kind: 'number', cell: ({ before = 0 }) => formatCount(before) },
  { title: 'Afterwards', kind: 'number', cell: ({ after = 0 }) => formatCount(after) },
];

/** Shown only where a meta leader responds, so not for a standalone server. */
export function RebalanceCard() {
  const session = useSession();
  const [isPlanning, setPlanning] = useState(false);
  const status = useLive(['rebalance'], ({ nc }) => requestJson<Rebalance>(nc, STATUS), {
    enabled: session.isSystem && session.mayPublish(STATUS),
  });
  const cancel = useAction(async ({ nc }) => {
    const { state } = await requestJson<Rebalance>(nc, CANCEL, '', TIMEOUT_MILLIS);
    return state === 'done'
      ? 'The rebalance was done already.'
      : 'Canceled the rebalance. What has moved stays where it is.';
  });
  if (!status.data) return null;
  return (
    <Card
      title="Share of the replicas"
      actions={
        status.data.state === 'running' ? (
          <Button needs={CANCEL} busy={cancel.isPending} onClick={() => cancel.mutate()}>
            Cancel the rebalance
          </Button>
        ) : (
          <Button icon={Scale} needs={PLAN} onClick={() => setPlanning(true)}>
            Rebalance
          </Button>
        )
      }
    >
      <ErrorNotice error={cancel.error ?? status.error} />
      <Progress rebalance={status.data} />
      {isPlanning && <PlanDialog onClose={() => setPlanning(false)} />}
    </Card>
  );
}

function Progress({ rebalance: { state, reason, moves } }: { rebalance: Rebalance }) {
  if (state === 'none' || state === 'planned') {
    return (
      <p className="muted">
        A new server gets only new streams. A rebalance moves its share of the others to it, and shows its plan first.
      </p>
    );
  }
  const done = moves.filter((move) => move.state === 'done').length;
  return (
    <>
      <Notice tone={STATES[state].tone}>
        <p aria-live="polite">
          <strong>{STATES[state].title}:</strong> {formatCount(done)} of {plural(moves.length, 'replica')} moved.{' '}
          {reason && `${explain(reason)}.`}
        </p>
        {state === 'running' && <progress className="share" aria-label="Rebalance" value={done} max={moves.length} />}
      </Notice>
      {state !== 'done' && <Moves moves={moves} columns={[...MOVE_COLUMNS, STATE_COLUMN]} />}
    </>
  );
}

function Moves({ moves, columns }: { moves: Move[]; columns: Column<Move>[] }) {
  const [page, setPage] = useState('1');
  return (
    <>
      <Table label="Moves" columns={columns} rows={pageOf(moves, page)} rowKey={(move) => moves.indexOf(move)} />
      <Pager page={page} total={moves.length} onChange={(next) => setPage(String(next))} />
    </>
  );
}

/** The server starts only the plan that is shown. After a refusal, the dialog shows the new one. */
function PlanDialog({ onClose }: { onClose: () => void }) {
  const opening = useId();
  const plan = useLive(['rebalance plan', opening], ({ nc }) => requestJson<Rebalance>(nc, PLAN, '', TIMEOUT_MILLIS), {
    refreshMillis: false,
  });
  const start = useAction(async ({ nc }) => {
    await requestJson(nc, PLAN, { confirm: plan.data?.id }, TIMEOUT_MILLIS);
    return 'The rebalance has started. It continues if you leave this page.';
  }, onClose);
  return (
    <Dialog title="Rebalance the replicas" isLocked={start.isPending} onClose={onClose}>
      <Loaded query={plan}>
        {({ moves, servers }) => (
          <>
            <p>
              {moves.length === 0
                ? 'Each server has its share, as far as placements and limits allow. There is nothing to move.'
                : `This moves ${plural(moves.length, 'replica')} with ${formatBytes(moves.reduce((sum, { bytes = 0 }) => sum + bytes, 0))}, one at a time.`}
            </p>
            <Table
              label="Replicas of the servers"
              columns={SERVER_COLUMNS}
              rows={servers}
              rowKey={({ name }) => name}
            />
            <Moves moves={moves} columns={MOVE_COLUMNS} />
          </>
        )}
      </Loaded>
      <ErrorNotice error={start.error} />
      <div className="row end">
        <Button disabled={start.isPending} onClick={onClose}>
          Cancel
        </Button>
        <Button
          variant="primary"
          busy={start.isPending}
          disabled={!plan.data?.moves.length || plan.isFetching || plan.isError}
          onClick={() => start.mutate()}
        >
          Start
        </Button>
      </div>
    </Dialog>
  );
}
