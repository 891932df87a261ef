import type { ConsumerInfo } from '@nats-io/jetstream';

export interface Diagnosis {
  state: 'ok' | 'idle' | 'paused' | 'behind' | 'stuck';
  sentence: string;
  advice: string;
}

/** With the fields for order by key and dead letters, which the client library does not know. */
type ExtendedInfo = ConsumerInfo & {
  num_deferred?: number;
  num_dead_letters_held?: number;
  dead_letter_error?: string;
};

/** Shorter silences are normal between two fetches. */
const SILENCE_MILLIS = 30_000;
/** A backlog varies by about one batch even if the clients keep up. */
const BATCH = 100;

/** Says why a consumer makes no progress. An `earlier` info of the same consumer reveals a growing backlog. */
export function diagnose(info: ConsumerInfo, earlier?: ConsumerInfo): Diagnosis {
  return (
    paused(info) ??
    holdsDeadLetters(info) ??
    caughtUp(info) ??
    absentDevice(info) ??
    blockedByKey(info) ??
    atAckLimit(info) ??
    withoutClient(info) ??
    failing(info) ??
    fallingBehind(info, earlier) ??
    withoutAcks(info) ?? { state: 'ok', sentence: `Working on ${messages(backlog(info))}.`, advice: '' }
  );
}

function paused(info: ConsumerInfo): Diagnosis | undefined {
  if (!info.paused) return undefined;
  return {
    state: 'paused',
    sentence: `Paused, with ${messages(info.num_pending)} to deliver.`,
    advice: 'Resume it, or wait for the pause to end.',
  };
}

function holdsDeadLetters(info: ExtendedInfo): Diagnosis | undefined {
  if (!info.dead_letter_error) return undefined;
  if (!info.num_dead_letters_held)
    return { state: 'stuck', sentence: `It writes no dead letters: ${info.dead_letter_error}.`, advice: '' };
  return {
    state: 'stuck',
    sentence: `No dead letter can be stored for ${messages(info.num_dead_letters_held)}: ${info.dead_letter_error}.`,
    advice: 'Create a stream for its dead letter subject, or make room in that stream.',
  };
}

function caughtUp(info: ConsumerInfo): Diagnosis | undefined {
  if (backlog(info) > 0) return undefined;
  return isSilent(info, 'delivered')
    ? { state: 'idle', sentence: 'There is nothing to deliver.', advice: '' }
    : { state: 'ok', sentence: 'Up to date.', advice: '' };
}

/** Collecting messages for a device that is offline is what an MQTT session is for. */
function absentDevice(info: ConsumerInfo): Diagnosis | undefined {
  if (info.stream_name !== '$MQTT_msgs' || !info.config.deliver_subject?.startsWith('$MQTT.') || info.push_bound)
    return undefined;
  return {
    state: 'idle',
    sentence: `Keeps ${messages(backlog(info))} for an MQTT client that is not connected.`,
    advice: '',
  };
}

function blockedByKey(info: ExtendedInfo): Diagnosis | undefined {
  const deferred = info.num_deferred ?? 0;
  if (info.num_ack_pending === 0 || !reachesLimit(info, deferred) || !acksHaveStopped(info)) return undefined;
  return {
    state: 'stuck',
    sentence: `Unacknowledged messages block ${messages(deferred)} with the same keys, and no more may be deferred.`,
    advice: 'Look at the oldest pending message. Set max_deliver and dead letters, so that no key stays blocked.',
  };
}

function atAckLimit(info: ConsumerInfo): Diagnosis | undefined {
  if (info.num_pending === 0 || !reachesLimit(info, info.num_ack_pending) || !acksHaveStopped(info)) return undefined;
  return {
    state: 'stuck',
    sentence: `Its clients have not acknowledged ${messages(info.num_ack_pending)}, and max_ack_pending allows no more.`,
    advice: 'Check that the application runs and sends acks, and look at the pending messages.',
  };
}

function withoutClient(info: ConsumerInfo): Diagnosis | undefined {
  const subject = info.config.deliver_subject;
  const hasClient = subject ? info.push_bound : info.num_waiting > 0;
  // A client that is working on its batch has no pull request open.
  const patience = Math.max(SILENCE_MILLIS, info.num_ack_pending > 0 ? (info.config.ack_wait ?? 0) / 1e6 : 0);
  if (hasClient || !isSilent(info, 'delivered', patience) || !isSilent(info, 'ack_floor')) return undefined;
  return {
    state: 'stuck',
    sentence: `No client ${subject ? `subscribes to ${subject} for` : 'asks for'} its ${messages(backlog(info))}.`,
    advice: 'Start the application, or delete the consumer if it is no longer needed.',
  };
}

function failing(info: ConsumerInfo): Diagnosis | undefined {
  const allRedelivered = info.num_ack_pending > 0 && info.num_redelivered >= info.num_ack_pending;
  // With max_deliver the attempts end by themselves, and num_redelivered includes those that have ended.
  if (!allRedelivered || (info.config.max_deliver ?? -1) > 0 || !isSilent(info, 'ack_floor')) return undefined;
  return {
    state: 'stuck',
    sentence: `It keeps redelivering ${messages(info.num_ack_pending)} that no client acknowledges.`,
    advice: 'Look at the redelivered messages. Raise ack_wait if the work takes longer, or set max_deliver.',
  };
}

function fallingBehind(info: ConsumerInfo, earlier?: ConsumerInfo): Diagnosis | undefined {
  if (earlier?.created !== info.created) return undefined;
  const growth = backlog(info) - backlog(earlier);
  if (growth <= 0 || earlier.num_pending < BATCH) return undefined;
  return {
    state: 'behind',
    sentence: `Messages arrive faster than they are processed: the backlog has grown to ${messages(backlog(info))}.`,
    advice: reachesLimit(info, info.num_ack_pending)
      ? 'Raise max_ack_pending, which limits it now, or make the clients faster.'
      : 'Add clients, or make them faster.',
  };
}

/** With max_deliver, where `failing` cannot be sure. */
function withoutAcks(info: ConsumerInfo): Diagnosis | undefined {
  if (info.num_ack_pending === 0 || info.num_redelivered < info.num_ack_pending || !isSilent(info, 'ack_floor'))
    return undefined;
  return {
    state: 'behind',
    sentence: 'Messages were redelivered, and none was acknowledged lately.',
    advice: 'Look at the redelivered messages before they reach max_deliver.',
  };
}

/** An old ack alone proves nothing: the messages may be the first after a quiet hour. */
function acksHaveStopped(info: ConsumerInfo): boolean {
  const neverAcked = info.ack_floor.consumer_seq === 0;
  return isSilent(info, 'ack_floor') && (neverAcked || info.num_redelivered > 0 || isSilent(info, 'delivered'));
}

/** Compares the server's times only, since the browser's clock may be wrong. */
function isSilent(info: ConsumerInfo, activity: 'delivered' | 'ack_floor', millis = SILENCE_MILLIS): boolean {
  const last = info[activity].last_active;
  return !last || Date.parse(info.ts ?? '') - Date.parse(String(last)) > millis;
}

function reachesLimit(info: ConsumerInfo, count: number): boolean {
  const limit = info.config.max_ack_pending ?? -1;
  return limit > 0 && count >= limit;
}

function backlog(info: ConsumerInfo): number {
  return info.num_pending + info.num_ack_pending;
}

function messages(count: number): string {
  return `${count.toLocaleString('en')} ${count === 1 ? 'message' : 'messages'}`;
}
