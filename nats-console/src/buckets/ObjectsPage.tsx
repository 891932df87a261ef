import type { StreamInfo } from '@nats-io/jetstream';
import { Download, Files, Trash2, Upload } from 'lucide-react';
import { useState } from 'react';
import { flushSync } from 'react-dom';
import { Link, useParams } from 'react-router';
import type { Session } from '../nats';
import {
  ActionDialog,
  Ago,
  Badge,
  Button,
  Card,
  download,
  Empty,
  ErrorNotice,
  Field,
  formatBytes,
  formatCount,
  IconButton,
  Loaded,
  Notice,
  Pager,
  pageOf,
  path,
  SearchBox,
  Table,
  Tabs,
  useAction,
  useUrlState,
} from '../ui';
import { AbandonedChunks } from './AbandonedChunks';
import { BucketPage } from './BucketPage';
import { useLastMessages, useSubjects } from './bucket';
import { deleteObject, findObjects, ObjectChangedError, putObject } from './object-writes';
import { descriptionFilters, nameOf, objectOf, readObject, type StoredObject } from './objects';

export function ObjectsPage() {
  const { bucket = '' } = useParams();
  const [{ tab }] = useUrlState({ tab: 'objects' });
  const [isUploading, setUploading] = useState(false);
  return (
    <BucketPage
      bucket={{ kind: 'objects', name: bucket }}
      actions={
        <Button variant="primary" icon={Upload} needs={`$O.${bucket}.>`} onClick={() => setUploading(true)}>
          Upload a file
        </Button>
      }
    >
      {(info) => (
        <>
          <Tabs tabs={{ objects: 'Objects', chunks: 'Abandoned chunks' }} current={tab} />
          {tab === 'chunks' ? <AbandonedChunks stream={info.config.name} /> : <Objects bucket={bucket} info={info} />}
          {isUploading && <UploadDialog bucket={bucket} onClose={() => setUploading(false)} />}
        </>
      )}
    </BucketPage>
  );
}

function Objects({ bucket, info }: { bucket: string; info: StreamInfo }) {
  const [{ q, page }, setUrl] = useUrlState({ q: '', page: '1' });
  const [deleting, setDeleting] = useState<StoredObject>();
  const names = useSubjects(info, '$O.*.M.>', q ? descriptionFilters(q) : []);
  const found = (names.data?.subjects ?? [])
    .map((subject) => ({ subject, name: nameOf(subject).toLowerCase() }))
    .filter(({ name }) => name.includes(q.toLowerCase()))
    .sort((one, other) => (one.name < other.name ? -1 : 1));
  const descriptions = useLastMessages(
    info,
    pageOf(found, page).map(({ subject }) => subject),
  );
  const save = useAction(async (session, object: StoredObject) => {
    download(object.name, await readObject(session, bucket, object));
    return `Downloaded ${object.name}.`;
  });
  const empty = q ? (
    <Empty title="No object matches" />
  ) : (
    <Empty icon={Files} title="No objects yet">
      Add one with “Upload a file”.
    </Empty>
  );

  const actionsOf = (object: StoredObject) => (
    <>
      {object.linksTo ? (
        <Link to={path`/buckets/objects/${object.linksTo}`}>link to {object.linksTo}</Link>
      ) : (
        <IconButton
          icon={Download}
          label={`Download ${object.name}`}
          busy={save.isPending && save.variables.name === object.name}
          onClick={() => save.mutate(object)}
        />
      )}
      <IconButton
        icon={Trash2}
        label={`Delete ${object.name}`}
        needs={`$O.${bucket}.>`}
        disabled={Boolean(info.config.mirror)}
        onClick={() => setDeleting(object)}
      />
    </>
  );

  return (
    <>
      <Card
        actions={
          <SearchBox label="Search objects" value={q} onChange={(text) => setUrl({ q: text, page: 1 }, 'replace')} />
        }
      >
        <ErrorNotice error={save.error ?? descriptions.error} />
        <Loaded query={names}>
          {({ subjects, total }) => (
            <>
              {total > subjects.length && (
                <Notice>
                  Only {formatCount(subjects.length)} of {formatCount(total)} objects are listed and searched. Enter the
                  whole name for the others.
                </Notice>
              )}
              <Table
                label="Objects"
                rows={descriptions.data?.flatMap(objectOf) ?? []}
                rowKey={({ subject }) => subject}
                empty={found.length === 0 && empty}
                columns={[
                  { title: 'Name', kind: 'fill', cell: ({ name }) => name },
                  { title: 'Size', kind: 'number', cell: ({ size, isDeleted }) => !isDeleted && formatBytes(size) },
                  { title: 'Changed', optional: true, cell: ({ time }) => <Ago time={time} /> },
                  {
                    title: 'Actions',
                    kind: 'number',
                    cell: (object) => (object.isDeleted ? <Badge>deleted</Badge> : actionsOf(object)),
                  },
                ]}
              />
            </>
          )}
        </Loaded>
        <Pager page={page} total={found.length} onChange={(next) => setUrl({ page: next })} />
      </Card>
      {deleting && (
        <ActionDialog
          title={`Delete ${deleting.name}`}
          verb="Delete"
          confirmName={deleting.name}
          onClose={() => setDeleting(undefined)}
          action={async (session) => {
            await deleteObject(session, bucket, deleting.subject, deleting.name);
            return `Deleted ${deleting.name}.`;
          }}
        >
          <p>This cannot be undone.</p>
        </ActionDialog>
      )}
    </>
  );
}

function UploadDialog({ bucket, onClose }: { bucket: string; onClose: () => void }) {
  const [replaced, setReplaced] = useState<string>();
  const [sent, setSent] = useState<number>();
  const [isCommitting, setCommitting] = useState(false);

  async function upload(session: Session, form: FormData, signal: AbortSignal) {
    const file = form.get('file') as File;
    const existing = await findObjects(session, bucket, file.name);
    if (existing.length > 0 && replaced !== file.name) {
      setReplaced(file.name);
      throw new Error(`${file.name} exists already. Type its name to replace it.`);
    }
    await putObject(session, bucket, file, existing, {
      signal,
      onProgress: (bytes) => setSent(bytes / file.size),
      onCommit: () => flushSync(() => setCommitting(true)),
    })
      .catch((error) => {
        if (!(error instanceof ObjectChangedError)) throw error;
        setReplaced(file.name);
        throw new Error(`${error.message} Type its name to replace it.`);
      })
      .finally(() => {
        setSent(undefined);
        setCommitting(false);
      });
    return `Uploaded ${file.name} (${formatBytes(file.size)}).`;
  }

  return (
    <ActionDialog
      title={`Upload to ${bucket}`}
      verb={replaced ? 'Replace' : 'Upload'}
      confirmName={replaced}
      action={upload}
      canAbort={!isCommitting}
      onClose={onClose}
    >
      <Field label="File">
        <input name="file" type="file" required onChange={() => setReplaced(undefined)} />
      </Field>
      {sent !== undefined && <progress className="share" aria-label="Upload" value={sent} />}
    </ActionDialog>
  );
}
