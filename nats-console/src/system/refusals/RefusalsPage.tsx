import { useLive } from '../../nats';
import {
  Ago,
  Card,
  type Column,
  Empty,
  ErrorNotice,
  Facts,
  formatCount,
  Loaded,
  Notice,
  Page,
  Pager,
  pageOf,
  SearchBox,
  Table,
  useUrlState,
} from '../../ui';
import { askAll, useServerIds } from '../api';
import { serverLink } from '../servers/LinksCard';
import { byCause, type Cause, matching, type Refusal, type Refusalz } from './refusalz';

const COLUMNS: Column<Refusal>[] = [
  {
    title: 'Client and last error',
    kind: 'fill',
    cell: ({ party, error }) => (
      <div className="refusal">
        {party}
        <p className="muted">{error}</p>
      </div>
    ),
  },
  {
    title: 'In',
    optional: true,
    cell: ({ account, stream, consumer }) => [account, stream, consumer].filter(Boolean).join(' > ') || '–',
  },
  { title: 'Server', optional: true, cell: ({ server }) => serverLink(server) },
  { title: 'Count', kind: 'number', cell: ({ count }) => formatCount(count) },
  { title: 'First', optional: true, cell: ({ first }) => <Ago time={first} /> },
  { title: 'Last', cell: ({ last }) => <Ago time={last} /> },
];

export function RefusalsPage() {
  const [{ search }, setUrl] = useUrlState({ search: '', paged: '' });
  const servers = useServerIds();
  const query = useLive(['refusals'], (session) => askAll<Refusalz>(session, servers.data ?? [], 'REFUSALZ'), {
    enabled: Boolean(servers.data),
    refreshMillis: 5000,
  });
  const causes = matching(byCause(query.data?.answers.map(({ data }) => data) ?? []), search);
  return (
    <Page
      title="Refusals"
      description="What the servers have refused, dropped or failed to do, and whom it has concerned in the last 15 minutes."
    >
      <SearchBox
        label="Search refusals"
        value={search}
        onChange={(search) => setUrl({ search, paged: '' }, 'replace')}
      />
      <ErrorNotice error={servers.error} />
      <Loaded query={query}>
        {({ silent }) => (
          <>
            {silent.length > 0 && (
              <Notice tone="warn">
                Nothing came from {silent.join(', ')}: the server is a nats-server, or overloaded.
              </Notice>
            )}
            {causes.map((each) => (
              <CauseCard key={each.cause} {...each} />
            ))}
            {causes.length === 0 && (
              <Card>
                <Empty title={search ? 'No refusal matches' : 'No refusals were reported'} />
              </Card>
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function CauseCard({ cause, total, remedy, recent }: Cause) {
  const [url, setUrl] = useUrlState({ paged: '', page: '1' });
  const page = url.paged === cause ? url.page : '1';
  return (
    <Card title={cause}>
      <Facts facts={{ 'Since the start': formatCount(total), Remedy: remedy }} />
      {recent.length > 0 && (
        <Table
          label={`Recent ${cause}`}
          columns={COLUMNS}
          rows={pageOf(recent, page)}
          rowKey={(row) => recent.indexOf(row)}
        />
      )}
      <Pager page={page} total={recent.length} onChange={(next) => setUrl({ paged: cause, page: next })} />
    </Card>
  );
}
