import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';
import { useMemo } from 'react';
import { explain, type Session, useLive } from '../nats';
import { apiSubject, listAll } from '../streams/api';
import { forEachLimited } from '../streams/concurrency';
import { DEAD_LETTER_KEY, deadLetterStreams } from './discovery';

/** Reads every configuration, so only once for each visit. What the streams name is shown before the consumers are read. */
export function useDiscovery() {
  const streams = useLive(
    ['dead letter discovery'],
    (session) => listAll<StreamInfo>(session, apiSubject('STREAM.LIST')),
    { refreshMillis: false },
  );
  const consumers = useLive(
    ['dead letter discovery', streams.dataUpdatedAt],
    (session, signal) => loadConsumers(session, streams.data ?? [], signal),
    { refreshMillis: false, enabled: streams.isSuccess && !streams.isFetching, keepPrevious: true },
  );
  const names = useMemo(
    () => deadLetterStreams(streams.data ?? [], consumers.data?.infos ?? []).map(({ config }) => config.name),
    [streams.data, consumers.data],
  );
  return { streams, consumers, names };
}

async function loadConsumers(session: Session, streams: StreamInfo[], signal: AbortSignal) {
  const found = { infos: [] as ConsumerInfo[], failure: '' };
  const withConsumers = streams.filter(({ state }) => state.consumer_count > 0);
  await forEachLimited(withConsumers, signal, async ({ config }) => {
    try {
      const infos = await listAll<ConsumerInfo>(session, apiSubject('CONSUMER.LIST', config.name));
      found.infos.push(...infos.filter((info) => info.config.metadata?.[DEAD_LETTER_KEY]));
    } catch (error) {
      found.failure = `The consumers of ${config.name} could not be read: ${explain(error)}`;
    }
  });
  return found;
}
