import type { JetStreamAccountStats } from '@nats-io/jetstream';
import { errors } from '@nats-io/nats-core';
import { ApiError, requestJson, type Session, useHistory, useLive, useSession } from '../nats';
import { sum, useCompared } from '../system/api';
import { TrafficCharts } from '../system/TrafficCharts';
import { totalRates } from '../system/traffic';
import { formatBytes, formatCount, plural, Stat, Stats } from '../ui';
import { loadAccountTraffic } from './account-traffic';
import { Health } from './Health';

const NOT_ENABLED = [10039, 10076];

export function AccountOverview() {
  const traffic = useCompared('account-traffic', loadAccountTraffic, { refreshMillis: 2000 });
  const usage = useLive(['account-usage'], loadUsage, { refreshMillis: 5000 });
  const hasJetStream = usage.data !== null;
  const { serverApi } = useSession();
  const samples = useHistory('account-traffic', traffic, (servers) => ({ rates: totalRates(servers) }));
  return (
    <>
      <Health
        scope={`The checks cover this account’s ${hasJetStream ? 'streams, consumers, limits and connections' : 'connections; it has no JetStream'}. ${serverApi ? 'They cover the servers too.' : 'Only the system account sees the servers.'}`}
        errors={{ usage: usage.error, traffic: traffic.error }}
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

/** Null if the account has no JetStream. */
async function loadUsage({ nc }: Session): Promise<JetStreamAccountStats | null> {
  try {
    return await requestJson<JetStreamAccountStats>(nc, '$JS.API.INFO');
  } catch (error) {
    const hasNoServer =
      error instanceof errors.RequestError && error.isNoResponders() && !nc.info?.jetstream && !nc.info?.cluster;
    if (hasNoServer || (error instanceof ApiError && NOT_ENABLED.includes(error.code))) return null;
    throw error;
  }
}
