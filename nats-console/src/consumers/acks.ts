import type { ConsumerInfo } from '@nats-io/jetstream';
import { requestJson, type Session, TIMEOUT_MILLIS } from '../nats';
import { apiSubject, checkName, consumerInfo } from '../streams/api';
import type { Pending, PendingPage } from './pending';

/** What the console can send for a pending message, and the states in which the server acts on it. */
const ACKS = {
  retry: { body: '-NAK', states: ['delivered', 'delayed'] },
  skip: {
    body: `+TERM ${JSON.stringify({ dead_letter: false, message: 'skipped in the console' })}`,
    states: ['delivered', 'delayed', 'queued', 'exhausted'],
  },
};

export type Ack = keyof typeof ACKS;

export const ackPrefixOf = ({ stream_name, name }: ConsumerInfo) =>
  `$JS.ACK.${checkName(stream_name)}.${checkName(name)}`;

/** Why the server would not do what the button says; undefined if it would. */
export function obstacleTo(ack: Ack, { config }: ConsumerInfo, { state, deliveries }: Pending): string | undefined {
  if (config.ack_policy !== 'explicit') return 'This consumer does not acknowledge single messages.';
  const { max_deliver: limit = -1 } = config;
  // After the last delivery, a nak would end the message instead.
  if (ack === 'retry' && limit > 0 && deliveries >= limit) return 'It has no deliveries left.';
  if (ACKS[ack].states.includes(state)) return undefined;
  if (state === 'held') return 'It is about to become a dead letter.';
  return state === 'exhausted' ? 'It has no deliveries left.' : 'It is waiting for a delivery.';
}

/** The server also confirms an ack that has no effect, so this looks at the message first. */
export async function sendAck(session: Session, ack: Ack, shown: ConsumerInfo, { seq, message }: Pending) {
  const { stream_name: stream, name } = shown;
  const subject = apiSubject('CONSUMER.PENDING', stream, name);
  const [pending] = (await requestJson<PendingPage>(session.nc, subject, { from: seq, limit: 1 })).messages;
  const info = await consumerInfo(session, stream, name);
  if (pending?.seq !== seq || info.created !== shown.created) {
    throw new Error(`Message ${seq} is no longer pending. Nothing was changed.`);
  }
  const obstacle = obstacleTo(ack, info, pending);
  if (obstacle) throw new Error(`${obstacle} Nothing was changed.`);
  // A consumer of the same name behind a leaf node gets the ack too, and ignores it because of the message's time.
  const time = message ? epochNanosOf(message.time) : 0;
  const numbers = [pending.deliveries, seq, info.delivered.consumer_seq, time, 0];
  await session.nc.request([ackPrefixOf(info), ...numbers].join('.'), ACKS[ack].body, { timeout: TIMEOUT_MILLIS });
}

/** A `Date` keeps only milliseconds. */
function epochNanosOf(time: string): string {
  const fraction = /\.(\d+)/.exec(time)?.[1] ?? '';
  return `${Math.floor(Date.parse(time) / 1000)}${fraction.padEnd(9, '0')}`;
}
