import type { StreamState } from '@nats-io/jetstream';
import { CircleCheck, RefreshCw, Undo2 } from 'lucide-react';
import { type ComponentProps, useState } from 'react';
import { Link } from 'react-router';
import { brokerSubject, useStreamInfo } from '../streams/api';
import { NO_POSITION, useBrowseState, useMessagePage } from '../streams/messages/browse';
import { MessageDrawer } from '../streams/messages/MessageDrawer';
import { MessageTable } from '../streams/messages/MessageTable';
import type { MessageRow } from '../streams/messages/stored';
import { PurgeButton } from '../streams/StreamActions';
import {
  type Action,
  ActionButton,
  Button,
  Checkbox,
  type Column,
  Empty,
  ErrorNotice,
  Field,
  IconButton,
  Loaded,
  Page,
  path,
  plural,
  SearchBox,
  Segmented,
  textOf,
} from '../ui';
import { LETTER_COLUMNS, letterFacts } from './letter';
import { RedriveProgress } from './RedriveProgress';
import { useRedrive } from './useRedrive';

export function DeadLettersPage({ stream }: { stream: string }) {
  const [{ subject, order }, setUrl] = useBrowseState();
  const [checked, setSelected] = useState<number[]>([]);
  const { data: info, dataUpdatedAt: infoTime } = useStreamInfo(stream);
  const redrive = useRedrive(stream);
  // New dead letters must not move the rows while someone selects among them.
  const query = useMessagePage(stream, [redrive.status, redrive.unacknowledged, info?.state.messages === 0]);
  const listed = query.data?.state;
  const state = listed && query.dataUpdatedAt > infoTime ? listed : info?.state;
  const change = listed && state && !query.isPlaceholderData && changeBetween(listed, state);
  const visible = query.data?.rows.map(({ seq }) => seq) ?? [];
  // A row that another filter or page hides is not selected.
  const selected = checked.filter((seq) => visible.includes(seq));
  const needs = brokerSubject('REDRIVE.START', stream);
  const isRunning = redrive.status?.state === 'running';

  const selecting = (sequences: number[]): ComponentProps<'input'> => ({
    checked: sequences.length > 0 && sequences.every((seq) => selected.includes(seq)),
    onChange: ({ target }) =>
      setSelected([...selected.filter((seq) => !sequences.includes(seq)), ...(target.checked ? sequences : [])]),
  });
  const selectColumn: Column<MessageRow> = {
    title: 'Select',
    cell: ({ seq }) => <input type="checkbox" aria-label={`Select ${seq}`} {...selecting([seq])} />,
  };

  const redriveButtonOf = (seq: number) => (
    <Button
      icon={Undo2}
      needs={needs}
      disabled={isRunning}
      onClick={() => {
        redrive.startSelected([seq]);
        setUrl({ message: '' }); // the drawer would hide the outcome
      }}
    >
      Redrive
    </Button>
  );
  const redriveAll: Action<FormData> = async (_, form) => {
    await redrive.startAll({ filter: textOf(form, 'filter').trim(), rate: Number(textOf(form, 'rate')) });
    return 'Started the redrive.';
  };
  const actions = info && (
    <>
      {selected.length === 0 && <PurgeButton info={info} filter={subject} />}
      <ActionButton
        title={`Redrive ${stream}`}
        verb="Redrive all"
        variant="primary"
        icon={Undo2}
        needs={needs}
        disabled={isRunning || info.state.messages === 0}
        action={redriveAll}
        onDone={() => setSelected([])}
      >
        <p>Each message goes back to the consumer that gave up on it. The redrive continues if you leave this page.</p>
        <div className="fields">
          <Field label="Only this subject">
            <input name="filter" className="mono" defaultValue={subject} placeholder="All" autoCapitalize="none" />
          </Field>
          <Field label="Messages per second">
            <input name="rate" type="number" min={1} placeholder="No limit" />
          </Field>
        </div>
      </ActionButton>
    </>
  );

  return (
    <Page
      title={stream}
      parents={[{ to: '/dead-letters', label: 'Dead letters' }]}
      actions={actions}
      description={
        state && (
          <>
            {plural(state.messages, 'dead letter')} on{' '}
            <Link to={path`/streams/${stream}?tab=subjects`}>{plural(state.num_subjects ?? 0, 'subject')}</Link>
            {change && (
              <>
                . <strong>{change}</strong>{' '}
                <button type="button" className="link" onClick={() => query.refetch()}>
                  Refresh the list
                </button>
              </>
            )}
          </>
        )
      }
    >
      <ErrorNotice error={redrive.error} />
      {redrive.status && (
        <RedriveProgress
          stream={stream}
          status={{ ...redrive.status, unacknowledged: redrive.unacknowledged }}
          onCancel={redrive.cancel}
        />
      )}
      <div className="row spread">
        <div className="row">
          <SearchBox
            label="Filter by dead letter subject"
            value={subject}
            onChange={(subject) => setUrl({ ...NO_POSITION, subject }, 'replace')}
          />
          <Segmented
            label="Order"
            options={{ oldest: 'Oldest', newest: 'Newest' }}
            value={order}
            onChange={(order) => setUrl({ ...NO_POSITION, order })}
          />
          <IconButton icon={RefreshCw} label="Refresh" onClick={() => query.refetch()} />
        </div>
        <div className="row">
          <Checkbox label="Select this page" {...selecting(visible)} />
          <Button
            icon={Undo2}
            needs={needs}
            disabled={isRunning || selected.length === 0}
            onClick={() => redrive.startSelected(selected, { onSuccess: () => setSelected([]) })}
          >
            Redrive {selected.length || ''} selected
          </Button>
        </div>
      </div>
      <Loaded query={query}>
        {(page) => (
          <MessageTable
            page={page}
            columns={[selectColumn, ...LETTER_COLUMNS]}
            empty={
              <Empty title="No dead letters" icon={CircleCheck}>
                Messages appear here when a consumer gives up on them.
              </Empty>
            }
          />
        )}
      </Loaded>
      <MessageDrawer stream={stream} factsOf={letterFacts} redriveButtonOf={redriveButtonOf} />
    </Page>
  );
}

function changeBetween(listed: StreamState, now: StreamState): string | undefined {
  const arrived = now.last_seq - listed.last_seq;
  if (arrived > 0) return `${plural(arrived, 'dead letter')} arrived after the list was loaded.`;
  return now.messages === listed.messages ? undefined : 'Dead letters were removed after the list was loaded.';
}
