import { useHistory } from '../nats';
import { sum, useCompared } from '../system/api';
import { type System, useSystem } from '../system/servers/system';
import { TrafficCharts } from '../system/TrafficCharts';
import { totalRates } from '../system/traffic';
import { formatBytes, formatCount, plural, Stat, Stats } from '../ui';
import { type AllAccounts, checkAllAccounts } from './checks/all-accounts';
import { useConnectionsCheck } from './checks/connections';
import { checkServers } from './checks/servers';
import { Health } from './Health';

export function SystemOverview() {
  const system = useSystem();
  const servers = system.data?.servers;
  const accounts = useCompared<AllAccounts>(
    'all-accounts',
    (session, previous) => checkAllAccounts(session, servers ?? [], previous),
    { enabled: Boolean(servers), refreshMillis: 10_000 },
  );
  const connections = useConnectionsCheck(servers);
  const samples = useHistory('system-traffic', system, (data) => ({ rates: totalRates(data.servers) }));
  return (
    <>
      <Health
        scope="The checks cover servers, storage and certificates, and the streams, consumers and connections of all accounts."
        checks={[
          {
            name: 'servers',
            topic: 'servers',
            findings: system.data && checkServers(system.data),
            error: system.error,
          },
          { name: 'streams and consumers', topic: 'streams', findings: accounts.data?.findings, error: accounts.error },
          connections,
        ]}
      />
      {system.data && <Totals system={system.data} accounts={accounts.data} />}
      <TrafficCharts samples={samples} />
    </>
  );
}

function Totals({ system: { servers, missing, links }, accounts }: { system: System; accounts?: AllAccounts }) {
  // A leaf node without a cluster reports its own name.
  const clusters = new Set(servers.flatMap(({ name, cluster }) => (cluster && cluster !== name ? cluster : []))).size;
  const leaves = links.filter(({ kind }) => kind === 'leaf').length;
  const maxStorage = sum(servers, ({ varz }) => varz.jetstream?.config?.max_storage);
  return (
    <Stats>
      <Stat
        label="Servers up"
        value={`${servers.length} of ${servers.length + missing.length}`}
        tone={missing.length > 0 ? 'bad' : undefined}
        detail={clusters > 0 && `in ${plural(clusters, 'cluster')}`}
      />
      <Stat
        label="Clients"
        value={formatCount(sum(servers, ({ varz }) => varz.connections))}
        detail={leaves > 0 && `and ${plural(leaves, 'leaf node')}`}
      />
      <Stat
        label="Streams"
        value={accounts ? formatCount(accounts.streams) : '–'}
        detail={accounts && `with ${plural(accounts.consumers, 'consumer')}`}
      />
      <Stat
        label="File storage"
        value={formatBytes(sum(servers, ({ varz }) => varz.jetstream?.stats?.storage))}
        detail={maxStorage > 0 && `of ${formatBytes(maxStorage)}`}
      />
    </Stats>
  );
}
