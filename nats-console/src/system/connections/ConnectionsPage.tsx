import { Cable } from 'lucide-react';
import { useLive, useSession } from '../../nats';
import {
  Ago,
  Badge,
  Button,
  Card,
  type Column,
  Empty,
  formatBytes,
  formatCompact,
  formatCount,
  formatNanos,
  Loaded,
  Notice,
  PAGE_SIZE,
  Page,
  Pager,
  pageNumber,
  SearchBox,
  Segmented,
  Table,
  useUrlState,
} from '../../ui';
import { nanosOf, type ServerId, useServerIds } from '../api';
import { ConnectionDrawer } from './ConnectionDrawer';
import { type Connection, loadConnections, nameOf, SORTS, type Sort } from './connz';

/** Bounds the responses when the rows of several servers are merged. */
const MERGED_ROWS_MAX = 500;

const SORTS_BY_STATE: Record<'open' | 'closed', [Sort, ...Sort[]]> = {
  open: ['start', 'uptime', 'msgs_from', 'msgs_to', 'pending', 'subs', 'rtt'],
  closed: ['stop', 'start', 'msgs_from', 'msgs_to'],
};

const ACCOUNT: Column<Connection> = { title: 'Account', optional: true, cell: (each) => each.name_tag ?? each.account };
const COMMON: Column<Connection>[] = [
  {
    title: 'User',
    optional: true,
    cell: (each) => <span className="truncate connection-text">{each.authorized_user}</span>,
  },
  { title: 'Address', optional: true, cell: (each) => each.ip },
  {
    title: 'Server',
    optional: true,
    cell: (each) => <span className="truncate connection-text">{each.server.name}</span>,
  },
];
const traffic = (optional: boolean): Column<Connection>[] => [
  { title: 'Sent', kind: 'number', optional, cell: (each) => formatCompact(each.in_msgs) },
  { title: 'Received', kind: 'number', optional, cell: (each) => formatCompact(each.out_msgs) },
];
const COLUMNS: Record<'open' | 'closed', Column<Connection>[]> = {
  open: [
    ...COMMON,
    { title: 'Subs', kind: 'number', optional: true, cell: (each) => formatCount(each.subscriptions) },
    ...traffic(false),
    { title: 'Pending', kind: 'number', optional: true, cell: (each) => formatBytes(each.pending_bytes) },
    { title: 'Round trip', kind: 'number', optional: true, cell: (each) => each.rtt && formatNanos(nanosOf(each.rtt)) },
  ],
  closed: [
    ...COMMON,
    ...traffic(true),
    {
      title: 'Reason',
      cell: ({ reason }) => <Badge tone={reason === 'Client Closed' ? 'neutral' : 'warn'}>{reason}</Badge>,
    },
    { title: 'Closed', kind: 'number', optional: true, cell: (each) => <Ago time={each.stop} /> },
  ],
};

function useFilter() {
  const [url, update] = useUrlState({ search: '', state: 'open', server: '', sort: '', page: '1', cid: '', on: '' });
  const state = url.state === 'closed' ? 'closed' : 'open';
  const sort = SORTS_BY_STATE[state].find((each) => each === url.sort) ?? SORTS_BY_STATE[state][0];
  return [{ ...url, state, sort }, update] as const;
}

export function ConnectionsPage() {
  const [{ search, state, server, sort, cid, on }, update] = useFilter();
  const query = useServerIds();
  const names = new Set([...(query.data ?? []).map(({ name }) => name), server].filter(Boolean));
  return (
    <Page title="Connections">
      <div className="row">
        <SearchBox
          label="Search name, user or address"
          value={search}
          onChange={(text) => update({ search: text, page: 1 }, 'replace')}
        />
        <Segmented
          label="State"
          options={{ open: 'Open', closed: 'Closed' }}
          value={state}
          onChange={(next) => update({ state: next, sort: '', page: 1 })}
        />
        <select aria-label="Server" value={server} onChange={({ target }) => update({ server: target.value, page: 1 })}>
          <option value="">All servers</option>
          {[...names].map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        <select aria-label="Order" value={sort} onChange={({ target }) => update({ sort: target.value, page: 1 })}>
          {SORTS_BY_STATE[state].map((each) => (
            <option key={each} value={each}>
              {SORTS[each].label} first
            </option>
          ))}
        </select>
      </div>
      <Loaded query={query}>
        {(servers) => (
          <>
            <List key={state} servers={servers.filter(({ name }) => !server || name === server)} />
            {cid && (
              <ConnectionDrawer
                server={servers.find(({ id }) => id === on)}
                cid={Number(cid)}
                onClose={() => update({ cid: '', on: '' })}
              />
            )}
          </>
        )}
      </Loaded>
    </Page>
  );
}

function List({ servers }: { servers: ServerId[] }) {
  const { isSystem } = useSession();
  const [{ search, state, sort, ...url }, update] = useFilter();
  const page = pageNumber(url.page, servers.length > 1 ? MERGED_ROWS_MAX : undefined);
  const request = { state, sort, search: search.trim(), offset: (page - 1) * PAGE_SIZE, limit: PAGE_SIZE };
  const query = useLive(['connections', servers, request], (session) => loadConnections(session, servers, request), {
    keepPrevious: true,
  });
  const name: Column<Connection> = {
    title: 'Name',
    kind: 'fill',
    cell: (each) => (
      <>
        <button type="button" className="link" onClick={() => update({ cid: each.cid, on: each.server.id })}>
          {nameOf(each)}
        </button>{' '}
        {each.kind === 'Leafnode' && <Badge>Leaf node</Badge>}
      </>
    ),
  };
  const empty = (
    <Empty icon={Cable} title={`No ${state} connections${search && ' match'}`}>
      {page > 1 ? (
        <Button onClick={() => update({ page: 1 })}>Go to the first page</Button>
      ) : (
        'Try another search, state or server.'
      )}
    </Empty>
  );
  return (
    <Loaded query={query}>
      {({ rows, total, silent, withoutSearch }) => (
        <>
          {silent.length > 0 && (
            <Notice tone="warn">The list is incomplete: there is no response from {silent.join(', ')}.</Notice>
          )}
          {withoutSearch.length > 0 && (
            <Notice tone="warn">
              {withoutSearch.join(', ')} cannot search. Clear the search to see the connections there.
            </Notice>
          )}
          <Card>
            <Table
              label="Connections"
              columns={[name, ...(isSystem ? [ACCOUNT] : []), ...COLUMNS[state]]}
              rows={rows}
              rowKey={(each) => `${each.server.id} ${each.cid}`}
              empty={empty}
            />
            <Pager page={page} total={total} onChange={(next) => update({ page: next })} />
          </Card>
          {page < pageNumber(url.page, total) && (
            <Notice>To see more than {formatCount(MERGED_ROWS_MAX)} connections, search or choose a server.</Notice>
          )}
        </>
      )}
    </Loaded>
  );
}
