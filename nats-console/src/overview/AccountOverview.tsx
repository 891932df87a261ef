import type { JetStreamAccountStats } from '@nats-io/jetstream';
import { errors } from '@nats-io/nats-core';
import { ApiError, requestJson, type Session, useHistory, useSession } from '../nats';
import { sum, useCompared } from '../system/api';
import { TrafficCharts } from '../system/TrafficCharts';
import { totalRates } from '../system/traffic';
import { formatBytes, formatCount, plural, Stat, Stats } from '../ui';
import { loadAccountTraffic } from './account-traffic';
import { Health } from './Health';

const NOT_ENABLED = [10039, 10076];

export function AccountOverview() {
  const traffic = useCompared('account-traffic', loadAccountTraffic, { refreshMillis: 2000 });
  const usage = useCompared('account-usage', loadUsage, { refreshMillis: 5000 });
  const hasJetStream = usage.data !== null;
  const { serverApi } = useSession();
  const samples = useHistory('account-traffic', traffic, (servers) => ({ rates: totalRates(servers) }));
  return (
    <>
      <Health
        scope={`The checks cover this account’s ${hasJetStream ? 'streams, consumers, limits and connections' : 'connections; no server offers it JetStream'}. ${serverApi ? 'They cover the servers too.' : 'Only the system account sees the servers.'}`}
        checks={{ usage, traffic }}
      />
      <Stats>
        <Stat
          label="Clients"
          value={
            traffic.error ? undefined : traffic.data ? formatCount(sum(traffic.data, ({ clients }) => clients)) : '–'
          }
          detail={traffic.data && `on ${plural(traffic.data.filter(({ clients }) => clients > 0).length, 'server')}`}
        />
        {usage.data && <Usage usage={usage.data} isCurrent={!usage.error} />}
      </Stats>
      <TrafficCharts samples={samples} />
    </>
  );
}

function Usage({ usage, isCurrent }: { usage: JetStreamAccountStats; isCurrent: boolean }) {
  const current = (value: string) => (isCurrent ? value : undefined);
  const limit = (max: number) =>
    usage.tiers ? 'limited by tier' : max < 0 ? 'no account limit' : `of ${formatBytes(max)}`;
  return (
    <>
      <Stat
        label="Streams and buckets"
        value={current(formatCount(usage.streams))}
        detail={`with ${plural(usage.consumers, 'consumer')}`}
      />
      <Stat label="File storage" value={current(formatBytes(usage.storage))} detail={limit(usage.limits.max_storage)} />
      <Stat label="Memory storage" value={current(formatBytes(usage.memory))} detail={limit(usage.limits.max_memory)} />
    </>
  );
}

/** Null if the account has no JetStream. */
async function loadUsage(
  { nc }: Session,
  previous?: JetStreamAccountStats | null,
): Promise<JetStreamAccountStats | null> {
  try {
    return await requestJson<JetStreamAccountStats>(nc, '$JS.API.INFO');
  } catch (error) {
    // Any server with JetStream would be subscribed, even without a leader. If one has responded before, it is down.
    const hasNoServer =
      error instanceof errors.RequestError && error.isNoResponders() && !nc.info?.jetstream && !previous;
    if (hasNoServer || (error instanceof ApiError && NOT_ENABLED.includes(error.code))) return null;
    throw error;
  }
}
