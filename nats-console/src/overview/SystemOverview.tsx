import { type Session, useHistory, useLive } from '../nats';
import { askAll, type ServerId, sum } from '../system/api';
import type { Jsz } from '../system/assets/jsz';
import { type System, useSystem } from '../system/servers/system';
import { TrafficCharts } from '../system/TrafficCharts';
import { totalRates } from '../system/traffic';
import { formatBytes, formatCount, plural, Stat, Stats } from '../ui';
import { Health } from './Health';

export function SystemOverview() {
  const system = useSystem();
  const servers = system.data?.servers;
  const accounts = useLive(['asset-counts'], (session) => countAssets(session, servers ?? []), {
    enabled: Boolean(servers),
    refreshMillis: 10_000,
  });
  const samples = useHistory('system-traffic', system, (data) => ({ rates: totalRates(data.servers) }));
  return (
    <>
      <Health
        scope="The checks cover servers, storage and certificates, and the streams, consumers and connections of all accounts."
        checks={{ servers: system }}
        missing={system.data?.missing.map(({ name }) => name)}
      />
      {system.data && <Totals system={system.data} isCurrent={!system.error} accounts={accounts} />}
      <TrafficCharts samples={samples} />
    </>
  );
}

interface AssetCounts {
  streams: number;
  consumers: number;
  isComplete: boolean;
}

async function countAssets(session: Session, servers: ServerId[]): Promise<AssetCounts> {
  const { answers, silent } = await askAll<Jsz>(session, servers, 'JSZ', { raft: true });
  return {
    streams: sum(answers, ({ data }) => data.streams_leader),
    consumers: sum(answers, ({ data }) => data.consumers_leader),
    isComplete: silent.length === 0,
  };
}

interface TotalsProps {
  system: System;
  isCurrent: boolean;
  accounts: { data?: AssetCounts; error: unknown };
}

function Totals({ system: { servers, missing, links }, isCurrent, accounts }: TotalsProps) {
  const assets = accounts.data;
  // A sum over the servers that respond is only a lower bound, and says nothing if it is zero.
  const total = (value: number, format: (value: number) => string, isComplete = true) => {
    if (isCurrent && isComplete && missing.length === 0) return format(value);
    return isCurrent && value > 0 ? `at least ${format(value)}` : undefined;
  };
  // A leaf node without a cluster reports its own name.
  const clusters = new Set(servers.flatMap(({ name, cluster }) => (cluster && cluster !== name ? cluster : []))).size;
  const leaves = links.filter(({ kind }) => kind === 'leaf').length;
  const maxStorage = sum(servers, ({ varz }) => varz.jetstream?.config?.max_storage);
  return (
    <Stats>
      <Stat
        label="Servers up"
        value={isCurrent ? `${servers.length} of ${servers.length + missing.length}` : undefined}
        tone={missing.length > 0 ? 'bad' : undefined}
        detail={clusters > 0 && `in ${plural(clusters, 'cluster')}`}
      />
      <Stat
        label="Clients"
        value={total(
          sum(servers, ({ varz }) => varz.connections),
          formatCount,
        )}
        detail={leaves > 0 && `and ${plural(leaves, 'leaf node')}`}
      />
      <Stat
        label="Streams"
        value={accounts.error ? undefined : assets ? total(assets.streams, formatCount, assets.isComplete) : '–'}
        detail={assets && `with ${plural(assets.consumers, 'consumer')}`}
      />
      <Stat
        label="File storage"
        value={total(
          sum(servers, ({ varz }) => varz.jetstream?.stats?.storage),
          formatBytes,
        )}
        detail={maxStorage > 0 && `of ${formatBytes(maxStorage)}`}
      />
    </Stats>
  );
}
