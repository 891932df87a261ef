import type { StreamInfo } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import { Database, Plus } from 'lucide-react';
import { useState } from 'react';
import { Link, useNavigate } from 'react-router';
import { type Session, useLive, useSession } from '../nats';
import { apiSubject, checkAbsent } from '../streams/api';
import { useAllStreams } from '../streams/info-page';
import {
  ActionButton,
  Ago,
  Badge,
  Card,
  type Column,
  describeDuration,
  Empty,
  ErrorNotice,
  Field,
  formatBytes,
  Loaded,
  Page,
  Pager,
  ParsedField,
  pageOf,
  parseDuration,
  path,
  SearchBox,
  Segmented,
  sorted,
  Table,
  textOf,
  useSorting,
  useUrlState,
} from '../ui';
import { type Bucket, KINDS, listBuckets, streamOf } from './bucket';
import { HISTORY_MAX } from './entries';

const COLUMNS: Column<Bucket & { info?: StreamInfo }>[] = [
  {
    title: 'Name',
    rank: ({ name }) => name,
    cell: ({ kind, name }) => <Link to={path`/buckets/${kind}/${name}`}>{name}</Link>,
  },
  {
    title: 'Kind',
    cell: ({ kind }) => <Badge tone={kind === 'kv' ? 'info' : 'neutral'}>{KINDS[kind]}</Badge>,
  },
  { title: 'Description', kind: 'fill', optional: true, cell: ({ info }) => info?.config.description },
  {
    title: 'Size',
    rank: ({ info }) => info?.state.bytes,
    kind: 'number',
    cell: ({ info }) => info && formatBytes(info.state.bytes),
  },
  { title: 'Replicas', kind: 'number', optional: true, cell: ({ info }) => info?.config.num_replicas },
  {
    title: 'Changed',
    rank: ({ info }) => info && Date.parse(info.state.last_ts),
    optional: true,
    cell: ({ info }) => info && <Ago time={info.state.last_ts} />,
  },
];

export function BucketsPage() {
  const [{ q, page }, setUrl] = useUrlState({ q: '', page: '1' });
  const buckets = useLive(['buckets'], listBuckets, { refreshMillis: 10_000 });
  const found = buckets.data?.filter(({ name }) => name.toLowerCase().includes(q.toLowerCase())) ?? [];
  const sorting = useSorting('Name');
  const all = useAllStreams(sorting.by !== 'Name');
  const ordered = sorted(
    found.map((bucket) => ({ ...bucket, info: all.data?.get(streamOf(bucket)) })),
    COLUMNS,
    sorting,
  );
  const shown = pageOf(ordered, page).map(({ kind, name }) => ({ kind, name }));
  const infos = useLive(['bucket infos', shown], ({ jsm }) =>
    Promise.all(shown.map((bucket) => jsm.streams.info(streamOf(bucket)).catch(() => undefined))),
  );
  return (
    <Page title="Buckets" description="Key-value and object stores" actions={<NewBucket />}>
      <Card
        actions={
          <SearchBox label="Search buckets" value={q} onChange={(text) => setUrl({ q: text, page: 1 }, 'replace')} />
        }
      >
        <ErrorNotice error={all.error} />
        <Loaded query={buckets}>
          {() => (
            <Table
              label="Buckets"
              rows={shown.map((bucket, i) => ({ ...bucket, info: infos.data?.[i] }))}
              rowKey={streamOf}
              columns={COLUMNS}
              sorting={sorting}
              empty={
                q ? (
                  <Empty title="No bucket matches" />
                ) : (
                  <Empty icon={Database} title="No buckets yet">
                    A bucket keeps values by key, or files of any size. Create one with “New bucket”.
                  </Empty>
                )
              }
            />
          )}
        </Loaded>
        <Pager page={page} total={found.length} onChange={(next) => setUrl({ page: next })} />
      </Card>
    </Page>
  );
}

function NewBucket() {
  const [kind, setKind] = useState<Bucket['kind']>('kv');
  const isClustered = Boolean(useSession().nc.info?.cluster);
  const navigate = useNavigate();

  async function create(session: Session, form: FormData) {
    const name = textOf(form, 'name');
    await checkAbsent(session, apiSubject('STREAM.INFO', streamOf({ kind, name })), name);
    const { js } = session;
    const options = { description: textOf(form, 'description'), replicas: Number(form.get('replicas')) };
    const ttlNanos = Number(parseDuration(textOf(form, 'ttl').trim() || '0'));
    await (kind === 'kv'
      ? new Kvm(js).create(name, { ...options, ttl: ttlNanos / 1e6, history: Number(form.get('history')) })
      : new Objm(js).create(name, { ...options, ttl: ttlNanos }));
    await navigate(path`/buckets/${kind}/${name}`);
    return `Created ${name}.`;
  }

  return (
    <ActionButton
      label="New bucket"
      title="New bucket"
      verb="Create"
      icon={Plus}
      variant="primary"
      needs="$JS.API.STREAM.CREATE.*"
      action={create}
    >
      <Segmented label="Kind" options={KINDS} value={kind} onChange={setKind} />
      <Field label="Name" hint="Letters, digits, - and _">
        <input name="name" required pattern="[\w\-]+" />
      </Field>
      <Field label="Description">
        <input name="description" />
      </Field>
      <div className="row">
        <Field label="Replicas">
          <input name="replicas" type="number" required min={1} max={5} defaultValue={isClustered ? 3 : 1} />
        </Field>
        <ParsedField
          label="TTL"
          name="ttl"
          placeholder="none"
          hint="Such as 7d"
          describe={(text) => describeDuration(parseDuration(text))}
        />
        {kind === 'kv' && (
          <Field label="Revisions per key">
            <input name="history" type="number" required min={1} max={HISTORY_MAX} defaultValue={10} />
          </Field>
        )}
      </div>
    </ActionButton>
  );
}
