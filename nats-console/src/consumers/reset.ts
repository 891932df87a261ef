import type { ConsumerInfo } from '@nats-io/jetstream';
import { explain, requestJson, type Session } from '../nats';
import { apiSubject, streamInfo } from '../streams/api';
import { getMessage } from '../streams/messages/stored';

const MAY_CHOOSE_SEQUENCE = ['all', 'by_start_sequence', 'by_start_time'];

/** The first message at or after a time. The end of the stream is read first, so that a message which arrives meanwhile is not skipped. */
export async function sequenceAt(session: Session, stream: string, time: Date): Promise<number> {
  const { state } = await streamInfo(session, stream);
  const first = await getMessage(session, stream, { start_time: time.toISOString(), next_by_subj: '>' });
  return first?.seq ?? state.last_seq + 1;
}

/** The server accepts any sequence, and skips the future messages below it. */
export async function checkSequence(session: Session, stream: string, seq: number): Promise<number> {
  const next = (await streamInfo(session, stream)).state.last_seq + 1;
  if (seq > next) {
    throw new Error(`Sequence ${seq} would skip messages that ${stream} has yet to receive. Enter at most ${next}.`);
  }
  return seq;
}

/** 0 is the ack floor, which has passed the messages that have used up `max_deliver`. */
export async function firstUnacknowledged({ nc }: Session, { stream_name, name, config }: ConsumerInfo) {
  const { messages } = await requestJson<{ messages: { seq: number; state: string }[] }>(
    nc,
    apiSubject('CONSUMER.PENDING', stream_name, name),
    { limit: 1 },
  ).catch((error) => {
    if ((config.max_deliver ?? -1) <= 0) return { messages: [] };
    throw new Error(
      `The messages without deliveries left could not be listed. Enter a sequence, or choose to skip them. ${explain(error)}`,
    );
  });
  const [first] = messages;
  if (first?.state !== 'exhausted') return 0;
  if (!MAY_CHOOSE_SEQUENCE.includes(config.deliver_policy)) {
    throw new Error(
      `Message ${first.seq} has no deliveries left, and the deliver policy ${config.deliver_policy} allows no reset to it. Resend such messages if you need them, then choose to skip them.`,
    );
  }
  return first.seq;
}
