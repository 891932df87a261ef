import type { ConsumerInfo } from '@nats-io/jetstream';

/** The messages that a consumer was due and will never acknowledge, for one cause. nats-server does not report them. */
export interface Missed {
  cause: string;
  count: number;
  first: string;
  last: string;
}

const CAUSES: Record<string, string> = {
  max_msgs: 'Removed at the message limit',
  max_bytes: 'Removed at the size limit',
  max_age: 'Removed at the age limit',
  max_msgs_per_subject: 'Replaced at the limit of their subject',
  msg_ttl: 'Expired by their own TTL',
  rollup: 'Replaced by a roll-up',
  purge: 'Purged',
  delete: 'Deleted',
  max_deliver: 'Given up without a dead letter',
};

export const missedOf = (info: ConsumerInfo): Missed[] => (info as { missed?: Missed[] }).missed ?? [];

export const countMissed = (info: ConsumerInfo): number => missedOf(info).reduce((sum, { count }) => sum + count, 0);

export const describeCause = (cause: string): string => CAUSES[cause] ?? cause;
