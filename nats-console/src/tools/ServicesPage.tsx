import { Blocks } from 'lucide-react';
import { Link, useParams } from 'react-router';
import { ratesOf, requestAll, useHistory, useLive } from '../nats';
import {
  Ago,
  Badge,
  Card,
  Chart,
  type Column,
  Empty,
  formatCount,
  formatNanos,
  formatRate,
  Loaded,
  Page,
  Pager,
  pageOf,
  path,
  SearchBox,
  Table,
  useUrlState,
} from '../ui';
import { endpointKey, servicesOf, type Totals, type Untrusted } from './services';

const TOTALS: Column<Totals>[] = [
  { title: 'Requests', kind: 'number', cell: ({ requests }) => formatCount(requests) },
  {
    title: 'Errors',
    kind: 'number',
    cell: ({ errors }) => (errors > 0 ? <Badge tone="warn">{formatCount(errors)}</Badge> : 0),
  },
  {
    title: 'Average time',
    kind: 'number',
    optional: true,
    cell: ({ requests, nanos }) => (requests > 0 ? formatNanos(nanos / requests) : '–'),
  },
];

function useServices(subject: string) {
  return useLive(['services', subject], async (session) =>
    servicesOf(await requestAll<Untrusted>(session, subject, undefined, { waitMillis: 700 })),
  );
}

export function ServicesPage() {
  const [{ q, page }, setUrl] = useUrlState({ q: '', page: '1' });
  const services = useServices('$SRV.STATS');
  const found = services.data?.filter(({ name }) => name.toLowerCase().includes(q.toLowerCase())) ?? [];
  return (
    <Page title="Services" description="The running services of this account, with their statistics">
      <Card
        actions={
          <SearchBox label="Search services" value={q} onChange={(text) => setUrl({ q: text, page: 1 }, 'replace')} />
        }
      >
        <Loaded query={services}>
          {() => (
            <Table
              label="Services"
              rows={pageOf(found, page)}
              rowKey={({ name }) => name}
              columns={[
                { title: 'Name', cell: ({ name }) => <Link to={path`/services/${name}`}>{name}</Link> },
                {
                  title: 'Subjects',
                  kind: 'fill',
                  optional: true,
                  cell: ({ endpoints }) => <code>{endpoints.map(({ subject }) => subject).join(', ')}</code>,
                },
                { title: 'Instances', kind: 'number', cell: ({ instances }) => instances.length },
                ...TOTALS,
              ]}
              empty={
                q ? (
                  <Empty title="No service matches" />
                ) : (
                  <Empty icon={Blocks} title="No service responds">
                    Programs appear here if they use the service API of their NATS client.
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

export function ServicePage() {
  const { service: name = '' } = useParams();
  const services = useServices(`$SRV.STATS.${name}`);
  const samples = useHistory(
    `service ${name}`,
    { data: services.data?.[0], dataUpdatedAt: services.dataUpdatedAt },
    ({ requests, errors }) => ({ requests, errors }),
  );
  return (
    <Page title={name} parents={[{ to: '/services', label: 'Services' }]}>
      <Loaded query={services}>
        {([service]) =>
          service ? (
            <>
              <Card title="Requests per second">
                <Chart
                  label="Requests and errors per second"
                  samples={samples}
                  format={formatRate}
                  series={{
                    Requests: ratesOf(samples, ({ requests }) => requests),
                    Errors: ratesOf(samples, ({ errors }) => errors),
                  }}
                />
              </Card>
              <Card title="Endpoints">
                <Table
                  label="Endpoints"
                  rows={service.endpoints}
                  rowKey={endpointKey}
                  empty={<Empty title="No endpoints" />}
                  columns={[
                    { title: 'Name', optional: true, cell: (endpoint) => endpoint.name },
                    {
                      title: 'Subject',
                      cell: ({ subject }) => (
                        <Link
                          className="mono"
                          title="Send a request"
                          to={path`/publish?mode=request&subject=${subject}`}
                        >
                          {subject}
                        </Link>
                      ),
                    },
                    {
                      title: 'Last error',
                      kind: 'fill',
                      optional: true,
                      cell: ({ lastError }) => <span title={lastError}>{lastError}</span>,
                    },
                    ...TOTALS,
                  ]}
                />
              </Card>
              <Card title="Instances">
                <Table
                  label="Instances"
                  rows={service.instances}
                  rowKey={({ id }) => id}
                  columns={[
                    { title: 'Id', kind: 'fill', cell: ({ id }) => <code>{id}</code> },
                    { title: 'Version', cell: ({ version }) => version },
                    { title: 'Started', optional: true, cell: ({ started }) => <Ago time={started} /> },
                    ...TOTALS,
                  ]}
                />
              </Card>
            </>
          ) : (
            <Card>
              <Empty icon={Blocks} title="No instance responds">
                Check that the service is running, and connected to this account.
              </Empty>
            </Card>
          )
        }
      </Loaded>
    </Page>
  );
}
