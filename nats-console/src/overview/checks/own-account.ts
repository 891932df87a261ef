import type { ConsumerInfo, JetStreamAccountStats, JetStreamUsageAccountLimits, StreamInfo } from '@nats-io/jetstream';
import { errors } from '@nats-io/nats-core';
import { deadLetterStreams } from '../../dead-letters/discovery';
import { ApiError, explain, requestJson, type Session } from '../../nats';
import type { StreamReport } from '../../system/assets/jsz';
import { formatCount } from '../../ui';
import { type Finding, listOf, nearLimit, unchecked } from '../findings';
import { aboutStream, type Backlogs, checkStreams, deadLetters } from './streams';

const NOT_ENABLED = [10039, 10076];
const PARALLEL_REQUESTS = 16;
/** Longer than a server waits for the leaders of the listed streams. */
const LIST_TIMEOUT_MILLIS = 10_000;

export interface OwnAccount {
  findings: Finding[];
  backlogs: Backlogs;
}

interface Listing {
  total: number;
  limit: number;
  streams?: StreamInfo[] | null;
  consumers?: ConsumerInfo[] | null;
  missing?: string[];
}

/** Null if the account has no JetStream. */
export async function loadUsage({ nc }: Session): Promise<JetStreamAccountStats | null> {
  try {
    return await requestJson<JetStreamAccountStats>(nc, '$JS.API.INFO');
  } catch (error) {
    const hasNoServer =
      error instanceof errors.RequestError && error.isNoResponders() && !nc.info?.jetstream && !nc.info?.cluster;
    if (hasNoServer || (error instanceof ApiError && NOT_ENABLED.includes(error.code))) return null;
    throw error;
  }
}

export function checkUsage(usage: JetStreamAccountStats): Finding[] {
  const tiers = Object.entries(usage.tiers ?? {});
  return [
    ...limits('The account', usage),
    ...tiers.flatMap(([name, tier]) => (tier ? limits(`Tier ${name}`, tier) : [])),
  ];
}

function limits(owner: string, usage: JetStreamUsageAccountLimits): Finding[] {
  const common = {
    owner,
    advice: 'Remove what is no longer needed, or ask the operator for a higher limit.',
    to: '/streams',
  };
  return [
    ...nearLimit({ ...common, resource: 'file storage', used: usage.storage, max: usage.limits.max_storage }),
    ...nearLimit({ ...common, resource: 'memory storage', used: usage.memory, max: usage.limits.max_memory }),
    ...nearLimit({
      ...common,
      resource: 'streams',
      used: usage.streams,
      max: usage.limits.max_streams,
      format: formatCount,
    }),
  ];
}

export async function checkOwnAccount(
  session: Session,
  previous: OwnAccount | undefined,
  signal: AbortSignal,
): Promise<OwnAccount> {
  const pages = await list(session, '$JS.API.STREAM.LIST', signal);
  const missing = new Set(pages.flatMap((page) => page.missing ?? []));
  const streams = pages.flatMap((page) => page.streams ?? []).filter(({ config }) => !missing.has(config.name));
  const reports = streams.map((info): StreamReport => ({ info, consumers: [] }));
  const gaps = await addConsumers(session, reports, signal);
  const { findings, backlogs } = checkStreams(reports, previous?.backlogs);
  const consumers = reports.flatMap((report) => report.consumers);
  const advice = 'It has no leader, or its servers are down. Ask the operator to check them.';
  return {
    findings: [
      ...[...missing].map((name) => aboutStream(undefined, name, 'problem', 'is unavailable', advice)),
      ...findings,
      ...deadLetterStreams(streams, consumers).flatMap((info) => deadLetters({ info })),
      ...gaps,
    ],
    backlogs,
  };
}

/** Returns what could not be loaded. */
async function addConsumers(session: Session, reports: StreamReport[], signal: AbortSignal): Promise<Finding[]> {
  const queue = reports.filter(({ info }) => info.state.consumer_count > 0).values();
  const failures = new Map<string, unknown>();
  const work = async () => {
    for (const report of queue) {
      const { name } = report.info.config;
      try {
        const pages = await list(session, `$JS.API.CONSUMER.LIST.${name}`, signal);
        report.consumers = pages.flatMap((page) => page.consumers ?? []);
        if (pages.some((page) => page.missing?.length))
          failures.set(name, 'Some do not respond. Ask the operator to check the servers.');
      } catch (error) {
        const wasDeleted = error instanceof ApiError && error.status === 404;
        if (!wasDeleted) failures.set(name, error);
      }
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, work));
  const [first] = failures.values();
  return first
    ? [unchecked('consumers', `consumers of ${listOf([...failures.keys()])}`, explain(first), '/streams')]
    : [];
}

async function list({ nc }: Session, subject: string, signal: AbortSignal): Promise<Listing[]> {
  const pages: Listing[] = [];
  for (let offset = 0; ; ) {
    signal.throwIfAborted();
    const page = await requestJson<Listing>(nc, subject, { offset }, LIST_TIMEOUT_MILLIS);
    pages.push(page);
    offset += page.limit;
    if (!(page.limit > 0 && offset < page.total)) return pages;
  }
}
