import type { StreamInfo } from '@nats-io/jetstream';
import { Pencil, Trash2 } from 'lucide-react';
import { useState } from 'react';
import { checkSubject, useLive } from '../nats';
import {
  ActionDialog,
  Ago,
  Badge,
  Button,
  Card,
  Checkbox,
  Dialog,
  decodeText,
  Empty,
  Field,
  formatTime,
  Loaded,
  Notice,
  PayloadView,
  previewOf,
  SHOWN_BYTES_MAX,
  Table,
  textOf,
  useUrlState,
} from '../ui';
import { messagesAfter, versionOf } from './bucket';
import { checkKey, type Entry, entryOf, HISTORY_MAX, keyFilter, writeChecked } from './entries';

export function KeyDrawer({
  bucket,
  info,
  name,
  onClose,
}: {
  bucket: string;
  info: StreamInfo;
  name: string;
  onClose: () => void;
}) {
  const [{ revision }, setUrl] = useUrlState({ revision: '' });
  const [opened, setOpened] = useState<Opened>();
  const history = useLive(
    ['key', bucket, name, versionOf(info)],
    async (session) =>
      (await messagesAfter(session, info.config.name, keyFilter(checkSubject(name)), 0, HISTORY_MAX))
        .map(entryOf)
        .reverse(),
    { refreshMillis: false, keepPrevious: true },
  );
  const latest = history.data?.[0];
  const shown = history.data?.find((entry) => String(entry.revision) === revision) ?? latest;
  return (
    <Dialog kind="drawer" title={name} onClose={onClose}>
      <Loaded query={history}>
        {(entries) =>
          latest && shown ? (
            <>
              <div className="row spread">
                <p className="muted">
                  Revision {shown.revision} of {formatTime(shown.time)}{' '}
                  {shown !== latest && <Badge tone="warn">not the latest</Badge>}
                </p>
                {!info.config.mirror && (
                  <KeyActions bucket={bucket} entry={{ ...shown, revision: latest.revision }} onOpen={setOpened} />
                )}
              </div>
              {shown.isDeleted ? (
                <Notice>The key was deleted.</Notice>
              ) : (
                <PayloadView
                  data={shown.value}
                  headers={shown.headers}
                  scope={{ subject: `$KV.${bucket}.${name}` }}
                  fileName={name}
                />
              )}
              <Card title="History">
                <Table
                  label="History"
                  rows={entries}
                  rowKey={(entry) => entry.revision}
                  columns={[
                    {
                      title: 'Revision',
                      cell: (entry) => (
                        <button
                          type="button"
                          className="link"
                          onClick={() => setUrl({ revision: entry === latest ? '' : entry.revision })}
                        >
                          #{entry.revision}
                        </button>
                      ),
                    },
                    {
                      title: 'Value',
                      kind: 'fill',
                      cell: ({ isDeleted, value }) =>
                        isDeleted ? <Badge>deleted</Badge> : <code>{previewOf(value)}</code>,
                    },
                    { title: 'Written', cell: ({ time }) => <Ago time={time} /> },
                  ]}
                />
              </Card>
            </>
          ) : (
            <Empty title="There is no such key">It has expired, or was never written.</Empty>
          )
        }
      </Loaded>
      {opened && <KeyDialog bucket={bucket} open={opened} onClose={() => setOpened(undefined)} />}
    </Dialog>
  );
}

/** A text area would change binary data and carriage returns. */
function editableText(value: Uint8Array): string | undefined {
  const text = value.length <= SHOWN_BYTES_MAX ? decodeText(value) : undefined;
  return text?.includes('\r') ? undefined : text;
}

/** Each action expects the revision that was the latest when its dialog opened. */
type Opened = Entry & { action: 'edit' | 'delete' };

function KeyActions({ bucket, entry, onOpen }: { bucket: string; entry: Entry; onOpen: (opened: Opened) => void }) {
  const subject = `$KV.${bucket}.${entry.key}`;
  const isEditable = editableText(entry.value) !== undefined;
  return (
    <div className="row">
      <Button
        icon={Pencil}
        needs={subject}
        disabled={!isEditable}
        title={isEditable ? undefined : 'The value is binary or too large to edit here'}
        onClick={() => onOpen({ ...entry, action: 'edit' })}
      >
        Edit
      </Button>
      <Button icon={Trash2} needs={subject} onClick={() => onOpen({ ...entry, action: 'delete' })}>
        Delete key
      </Button>
    </div>
  );
}

/** It stays open, with what was typed, if the key disappears. */
function KeyDialog({ bucket, open, onClose }: { bucket: string; open: Opened; onClose: () => void }) {
  const { key } = open;
  const conflict = `Someone has changed ${key} since revision ${open.revision}. Nothing was written: cancel, and look at the new value.`;
  return open.action === 'edit' ? (
    <ActionDialog
      title={`Edit ${key}`}
      verb="Save"
      onClose={onClose}
      action={async (session, form) => {
        const saved = await writeChecked(session, bucket, conflict, (kv) =>
          kv.update(checkKey(key), textOf(form, 'value'), open.revision),
        );
        return `Saved revision ${saved}.`;
      }}
    >
      <Field label="Value" hint={`It is saved only if ${open.revision} is still the latest revision.`}>
        <textarea name="value" rows={12} defaultValue={editableText(open.value)} />
      </Field>
    </ActionDialog>
  ) : (
    <ActionDialog
      title={`Delete ${key}`}
      verb="Delete"
      confirmName={key}
      onClose={onClose}
      action={async (session, form) => {
        const expected = { previousSeq: open.revision };
        await writeChecked(session, bucket, conflict, (kv) =>
          form.has('purge') ? kv.purge(checkKey(key), expected) : kv.delete(checkKey(key), expected),
        );
        return `Deleted ${key}.`;
      }}
    >
      <Checkbox name="purge" label="Purge its history too" />
    </ActionDialog>
  );
}
