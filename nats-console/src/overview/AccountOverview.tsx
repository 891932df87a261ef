import type { JetStreamAccountStats } from '@nats-io/jetstream';
import { useHistory, useLive } from '../nats';
import { sum, useCompared } from '../system/api';
import { TrafficCharts } from '../system/TrafficCharts';
import { totalRates } from '../system/traffic';
import { formatBytes, formatCount, plural, Stat, Stats } from '../ui';
import { loadAccountTraffic } from './account-traffic';
import { useConnectionsCheck } from './checks/connections';
import { checkOwnAccount, checkUsage, loadUsage } from './checks/own-account';
import type { Check } from './findings';
import { Health } from './Health';

/** The check loads every stream and consumer, so a large account is checked less often. */
function checkMillis(usage?: JetStreamAccountStats | null): number {
  return Math.min(60_000, 5000 + 10 * (usage ? usage.streams + usage.consumers : 0));
}

export function AccountOverview() {
  const traffic = useCompared('account-traffic', loadAccountTraffic, { refreshMillis: 2000 });
  const usage = useLive(['account-usage'], loadUsage, { refreshMillis: 5000 });
  const hasJetStream = usage.data !== null;
  const assets = useCompared('own-account', checkOwnAccount, {
    enabled: usage.isFetched && hasJetStream,
    refreshMillis: checkMillis(usage.data),
  });
  const connections = useConnectionsCheck(traffic.data);
  const samples = useHistory('account-traffic', traffic, (servers) => ({ rates: totalRates(servers) }));
  const ofJetStream: Check[] = [
    { name: 'limits', topic: 'limits', findings: usage.data ? checkUsage(usage.data) : undefined, error: usage.error },
    { name: 'streams and consumers', topic: 'streams', findings: assets.data?.findings, error: assets.error },
  ];
  return (
    <>
      <Health
        scope={`The checks cover this account’s ${hasJetStream ? 'streams, consumers, limits and connections' : 'connections; it has no JetStream'}. Only the system account sees the servers.`}
        checks={[...(hasJetStream ? ofJetStream : []), { ...connections, error: traffic.error ?? connections.error }]}
      />
      <Stats>
        <Stat
          label="Clients"
          value={traffic.data ? formatCount(sum(traffic.data, ({ clients }) => clients)) : '–'}
          detail={traffic.data && `on ${plural(traffic.data.filter(({ clients }) => clients > 0).length, 'server')}`}
        />
        {usage.data && <Usage usage={usage.data} />}
      </Stats>
      <TrafficCharts samples={samples} />
    </>
  );
}

function Usage({ usage }: { usage: JetStreamAccountStats }) {
  const limit = (max: number) =>
    usage.tiers ? 'limited by tier' : max < 0 ? 'no account limit' : `of ${formatBytes(max)}`;
  return (
    <>
      <Stat
        label="Streams and buckets"
        value={formatCount(usage.streams)}
        detail={`with ${plural(usage.consumers, 'consumer')}`}
      />
      <Stat label="File storage" value={formatBytes(usage.storage)} detail={limit(usage.limits.max_storage)} />
      <Stat label="Memory storage" value={formatBytes(usage.memory)} detail={limit(usage.limits.max_memory)} />
    </>
  );
}
