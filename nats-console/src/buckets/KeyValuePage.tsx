import type { StreamInfo } from '@nats-io/jetstream';
import { Eye, KeyRound, Plus } from 'lucide-react';
import { type ReactNode, useId, useRef } from 'react';
import { useParams } from 'react-router';
import { isSubject, useLive } from '../nats';
import {
  ActionButton,
  Ago,
  Badge,
  Card,
  Empty,
  Field,
  formatCount,
  Loaded,
  Notice,
  Pager,
  pageOf,
  previewOf,
  SearchBox,
  Table,
  Tabs,
  textOf,
  useUrlState,
} from '../ui';
import { BucketPage } from './BucketPage';
import { messagesAfter, useLastMessages, useSubjects } from './bucket';
import { checkKey, type Entry, entryOf, keyFilter, keyOf, writeChecked } from './entries';
import { KeyDrawer } from './KeyDrawer';

const WATCHED_MAX = 100;

export function KeyValuePage() {
  const { bucket = '' } = useParams();
  const [{ tab, key }, setUrl] = useUrlState({ tab: 'keys', key: '', revision: '' });
  return (
    <BucketPage bucket={{ kind: 'kv', name: bucket }} actions={<NewKey bucket={bucket} />}>
      {(info) => (
        <>
          <Tabs tabs={{ keys: 'Keys', watch: 'Watch' }} current={tab} />
          {tab === 'watch' ? <Watch info={info} /> : <Keys info={info} />}
          {key && (
            <KeyDrawer
              key={key}
              bucket={bucket}
              info={info}
              name={key}
              onClose={() => setUrl({ key: '', revision: '' })}
            />
          )}
        </>
      )}
    </BucketPage>
  );
}

function Keys({ info }: { info: StreamInfo }) {
  const [{ q, page }, setUrl] = useUrlState({ q: '', page: '1' });
  const isFilter = /[*>]/.test(q);
  const keys = useSubjects(info, keyFilter(isFilter ? q : '>'), !isFilter && isSubject(q) ? [keyFilter(q)] : []);
  const found =
    keys.data?.subjects.filter((subject) => isFilter || keyOf(subject).toLowerCase().includes(q.toLowerCase())) ?? [];
  const values = useLastMessages(info, pageOf(found, page));
  const empty = q ? (
    <Empty title="No key matches" />
  ) : (
    <Empty icon={KeyRound} title="No keys yet">
      Add one with “New key”.
    </Empty>
  );
  return (
    <Card
      actions={
        <SearchBox
          label="Search keys, or filter by * and >"
          value={q}
          onChange={(text) => setUrl({ q: text, page: 1 }, 'replace')}
        />
      }
    >
      <Loaded query={keys}>
        {({ subjects, total }) => (
          <>
            {total > subjects.length && (
              <Notice>
                Only the first {formatCount(subjects.length)} of {formatCount(total)} keys are listed and searched. Use
                the whole key, or a filter such as users.&gt;, for the others.
              </Notice>
            )}
            <Loaded query={values}>
              {(messages) => (
                <Entries label="Keys" entries={messages.map(entryOf)} empty={found.length === 0 && empty} />
              )}
            </Loaded>
          </>
        )}
      </Loaded>
      <Pager page={page} total={found.length} onChange={(next) => setUrl({ page: next })} />
    </Card>
  );
}

function Watch({ info: { config, state, created } }: { info: StreamInfo }) {
  const seen = useRef({ created, start: state.last_seq, entries: [] as Entry[] });
  const changes = useLive(
    ['bucket watch', useId()],
    async (session) => {
      // A bucket that was created again counts its revisions from 1.
      if (seen.current.created !== created) seen.current = { created, start: 0, entries: [] };
      const { start, entries } = seen.current;
      const after = Math.max(entries[0]?.revision ?? start, state.last_seq - WATCHED_MAX);
      const added = await messagesAfter(session, config.name, keyFilter('>'), after, WATCHED_MAX);
      seen.current.entries = [...added.map(entryOf).reverse(), ...entries].slice(0, WATCHED_MAX);
      return seen.current.entries;
    },
    { refreshMillis: 500 },
  );
  return (
    <Card>
      <Loaded query={changes}>
        {(entries) => (
          <Entries
            label="Changes"
            entries={entries}
            empty={
              <Empty icon={Eye} title="Watching">
                Changes appear here as they happen, the newest first.
              </Empty>
            }
          />
        )}
      </Loaded>
    </Card>
  );
}

function Entries({ label, entries, empty }: { label: string; entries: Entry[]; empty: ReactNode }) {
  const [, setUrl] = useUrlState({ key: '' });
  return (
    <Table
      label={label}
      rows={entries}
      rowKey={({ revision }) => revision}
      empty={empty}
      columns={[
        {
          title: 'Key',
          cell: ({ key }) => (
            <button type="button" className="link mono" onClick={() => setUrl({ key })}>
              {key}
            </button>
          ),
        },
        {
          title: 'Value',
          kind: 'fill',
          cell: ({ isDeleted, value }) => (isDeleted ? <Badge>deleted</Badge> : <code>{previewOf(value)}</code>),
        },
        { title: 'Revision', kind: 'number', optional: true, cell: ({ revision }) => revision },
        { title: 'Changed', optional: true, cell: ({ time }) => <Ago time={time} /> },
      ]}
    />
  );
}

function NewKey({ bucket }: { bucket: string }) {
  return (
    <ActionButton
      label="New key"
      title="New key"
      verb="Create"
      icon={Plus}
      variant="primary"
      needs={`$KV.${bucket}.>`}
      action={async (session, form) => {
        const key = checkKey(textOf(form, 'key'));
        await writeChecked(session, bucket, `${key} exists already. Open it to edit its value.`, (kv) =>
          kv.create(key, textOf(form, 'value')),
        );
        return `Created ${key}.`;
      }}
    >
      <Field label="Key" hint="Letters, digits and - _ / = .">
        <input name="key" className="mono" required />
      </Field>
      <Field label="Value">
        <textarea name="value" rows={8} />
      </Field>
    </ActionButton>
  );
}
