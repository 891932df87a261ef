import type { ConsumerInfo } from '@nats-io/jetstream';
import { subjectsOf } from '../buckets/bucket';
import type { Session } from '../nats';
import { consumerInfo } from '../streams/api';
import { forEachLimited } from '../streams/concurrency';
import { parseExact, stringifyExact } from '../streams/config/exact-json';
import { isMissing } from '../streams/MissingPage';

const RECORDS = '$MQTT_sess';
export const MESSAGES = '$MQTT_msgs';
/** So that the first sessions are shown soon. */
const RECORDS_AT_ONCE = 500;
/** The members of a shared subscription, or a part with the subscriptions of a large session. */
const NO_SESSION = /\.\$share\.|\.[0-9A-Za-z]{22}$/;

/** The server's record of a session. One of nats-server has no `format` until its client connects. */
interface SessionRecord {
  format?: number;
  id: string;
  owner?: { name: string };
  user?: { name: string; jwtName?: string };
  expirySeconds?: number;
  disconnectedMillis?: number;
  subscriptions?: Record<string, unknown>;
  /** Their number, if they are too many for the record and are stored in parts. */
  filters?: number;
  consumer?: { name: string };
}

export interface MqttSession extends SessionRecord {
  subject: string;
  info?: ConsumerInfo & { num_dropped?: number };
}

export interface ClientIds {
  /** Null for the marker of a session that has ended. */
  bySubject: Map<string, string | null>;
  unread: number;
}

async function read({ jsm }: Session, subject: string) {
  const message = await jsm.streams.getMessage(RECORDS, { last_by_subj: subject });
  return message?.data.length ? message : undefined;
}

/** A subject has only the hash of a client id, so each record is read once. */
export async function loadClientIds(
  session: Session,
  known: ClientIds | undefined,
  signal: AbortSignal,
): Promise<ClientIds> {
  const listed = await subjectsOf(session, RECORDS, '$MQTT.sess.>').catch((error) => {
    if (isMissing(error)) return { subjects: [], total: 0 };
    throw error;
  });
  const subjects = listed.subjects.filter((subject) => !NO_SESSION.test(subject));
  const bySubject: ClientIds['bySubject'] = new Map();
  for (const subject of subjects) {
    const id = known?.bySubject.get(subject);
    if (id !== undefined) bySubject.set(subject, id);
  }
  const unknown = subjects.filter((subject) => !bySubject.has(subject));
  const ended = subjects.filter((subject) => bySubject.get(subject) === null);
  await forEachLimited([...unknown, ...ended].slice(0, RECORDS_AT_ONCE), signal, async (subject) => {
    const message = await read(session, subject);
    bySubject.set(subject, message ? String(message.json<SessionRecord>().id) : null);
  });
  return { bySubject, unread: subjects.length - bySubject.size + listed.total - listed.subjects.length };
}

/** Undefined once the session has ended. */
export async function loadSession(session: Session, subject: string): Promise<MqttSession | undefined> {
  const record = (await read(session, subject))?.json<SessionRecord>();
  const info =
    record?.consumer &&
    (await consumerInfo(session, MESSAGES, record.consumer.name).catch((error) => {
      if (isMissing(error)) return undefined;
      throw error;
    }));
  return record && { ...record, subject, info };
}

/** Marks the record as expired. The servers follow the records: they close the connection, and clean up as after any expiry. */
export async function endSession(session: Session, subject: string) {
  const message = await read(session, subject);
  if (!message) return;
  const expired = { ...parseExact(message.string()), owner: undefined, expirySeconds: 0, disconnectedMillis: 0 };
  await session.js.publish(subject, stringifyExact(expired), { expect: { lastSubjectSequence: message.seq } });
}
