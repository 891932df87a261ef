import { Trash2 } from 'lucide-react';
import { checkSubject, requestJson, useLive } from '../nats';
import { apiSubject } from '../streams/api';
import {
  type Action,
  ActionButton,
  Ago,
  Card,
  Empty,
  formatAgo,
  formatCount,
  Loaded,
  Pager,
  pageOf,
  plural,
  Table,
  useUrlState,
} from '../ui';
import { type Chunks, findAbandoned } from './chunks';

export function AbandonedChunks({ stream }: { stream: string }) {
  const [{ page }, setUrl] = useUrlState({ page: '1' });
  const query = useLive(['abandoned chunks', stream], (session, signal) => findAbandoned(session, stream, signal), {
    refreshMillis: false,
  });
  return (
    <Loaded query={query}>
      {(rows) => (
        <Card>
          <Table
            label="Abandoned chunks"
            rows={pageOf(rows, page)}
            rowKey={({ subject }) => subject}
            empty={
              <Empty title="No abandoned chunks">
                An upload that breaks off leaves chunks that belong to no object.
              </Empty>
            }
            columns={[
              { title: 'Subject', kind: 'fill', cell: ({ subject }) => <code>{subject}</code> },
              { title: 'Chunks', kind: 'number', cell: ({ count }) => formatCount(count) },
              { title: 'Last chunk', cell: ({ lastTime }) => <Ago time={lastTime} /> },
              { title: 'Actions', kind: 'number', cell: (chunks) => <Remove stream={stream} chunks={chunks} /> },
            ]}
          />
          <Pager page={page} total={rows.length} onChange={(page) => setUrl({ page })} />
        </Card>
      )}
    </Loaded>
  );
}

function Remove({ stream, chunks }: { stream: string; chunks: Chunks }) {
  const purge = apiSubject('STREAM.PURGE', stream);
  const remove: Action<FormData> = async (session, _form, signal) => {
    const now = (await findAbandoned(session, stream, signal)).find(({ subject }) => subject === chunks.subject);
    if (now?.lastSeq !== chunks.lastSeq) throw new Error('This upload has continued or ended. Nothing was removed.');
    // As a filter, a subject with a wildcard would match the chunks of all objects.
    const { purged } = await requestJson<{ purged: number }>(session.nc, purge, { filter: checkSubject(now.subject) });
    return `Removed ${plural(purged, 'chunk')}.`;
  };
  return (
    <ActionButton
      title="Remove abandoned chunks"
      verb="Remove"
      icon={Trash2}
      needs={purge}
      confirmName={stream}
      action={remove}
    >
      <p>
        The last of these chunks was stored {formatAgo(chunks.lastTime)}. If their upload has only paused, its object
        will be damaged.
      </p>
    </ActionButton>
  );
}
