import type { StreamInfo } from '@nats-io/jetstream';
import { RefreshCw } from 'lucide-react';
import { useState } from 'react';
import { Link } from 'react-router';
import {
  Button,
  type Column,
  Empty,
  Field,
  Form,
  formatBytes,
  formatTime,
  IconButton,
  Loaded,
  Notice,
  Segmented,
  textOf,
} from '../../ui';
import { NO_POSITION, useBrowseState, useMessagePage } from './browse';
import { ExportButton } from './ExportButton';
import { MessageDrawer } from './MessageDrawer';
import { MessageTable, SequenceLink } from './MessageTable';
import type { MessageRow } from './stored';

export const MESSAGE_COLUMNS: Column<MessageRow>[] = [
  { title: 'Sequence', cell: ({ seq }) => <SequenceLink seq={seq} /> },
  { title: 'Time', optional: true, cell: ({ time }) => formatTime(time) },
  { title: 'Subject', cell: ({ subject }) => <code>{subject}</code> },
  { title: 'Payload', kind: 'fill', optional: true, cell: ({ preview }) => <code className="muted">{preview}</code> },
  { title: 'Size', kind: 'number', optional: true, cell: ({ size }) => formatBytes(size) },
];

export function Messages({ info: { config } }: { info: StreamInfo }) {
  const [{ order, live, subject, from, time }, setUrl] = useBrowseState();
  const query = useMessagePage(config.name);
  return (
    <>
      <div className="row spread bottom">
        <FindForm key={`${subject} ${from} ${time}`} />
        <div className="row">
          <Segmented
            label="Order"
            options={{ oldest: 'Oldest', newest: 'Newest', live: 'Live' }}
            value={live ? 'live' : order}
            onChange={(chosen) =>
              setUrl({
                ...NO_POSITION,
                order: chosen === 'oldest' ? chosen : 'newest',
                live: chosen === 'live' ? 1 : '',
              })
            }
          />
          <ExportButton stream={config.name} rows={query.data?.rows ?? []} />
          <IconButton icon={RefreshCw} label="Refresh" busy={query.isPlaceholderData} onClick={() => query.refetch()} />
        </div>
      </div>
      {live && config.retention !== 'limits' && (
        <Notice>
          Acknowledged messages leave this stream, often before they appear here. <Link to="/subscribe">Subscribe</Link>{' '}
          to see them all.
        </Notice>
      )}
      <Loaded query={query}>
        {(page) => (
          <MessageTable
            page={page}
            columns={MESSAGE_COLUMNS}
            empty={
              <Empty title="No messages">
                {live ? 'New messages appear here.' : 'Publish one, or choose Live to wait for the next.'}
              </Empty>
            }
          />
        )}
      </Loaded>
      <MessageDrawer stream={config.name} />
    </>
  );
}

function FindForm() {
  const [view, setUrl] = useBrowseState();
  const [{ from, time }, setStart] = useState({
    from: view.from,
    time: view.time && formatTime(view.time).replace(' ', 'T'),
  });

  function find(form: FormData) {
    const start = from || time ? { from, time: time && new Date(time).toISOString(), order: 'oldest', live: '' } : {};
    setUrl({ ...NO_POSITION, ...start, subject: textOf(form, 'subject').trim() });
  }

  return (
    <Form className="row bottom find-messages" onSubmit={find}>
      <Field label="Subject filter">
        <input name="subject" className="mono" defaultValue={view.subject} placeholder=">" autoCapitalize="none" />
      </Field>
      <Field label="From sequence">
        <input
          type="number"
          min={1}
          value={from}
          onChange={(event) => setStart({ from: event.target.value, time: '' })}
        />
      </Field>
      <Field label="Or from time">
        <input
          type="datetime-local"
          step={1}
          max="9999-12-31T00:00"
          value={time}
          onChange={(event) => setStart({ from: '', time: event.target.value })}
        />
      </Field>
      <Button type="submit">Find</Button>
    </Form>
  );
}
