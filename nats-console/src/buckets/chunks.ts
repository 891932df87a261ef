import type { Session } from '../nats';
import { forEachLimited } from '../streams/concurrency';
import { subjectsOf } from './bucket';
import { objectOf } from './objects';

/** The chunks of one upload. */
export interface Chunks {
  subject: string;
  count: number;
  lastSeq: number;
  lastTime: Date;
}

/** The chunks that no object names. They are listed before the descriptions, so that an upload which ends meanwhile is not among them. */
export async function findAbandoned(session: Session, stream: string, signal: AbortSignal): Promise<Chunks[]> {
  const last = (subject: string) => session.jsm.streams.getMessage(stream, { last_by_subj: subject });
  const chunks = await subjectsOf(session, stream, '$O.*.C.*');
  const descriptions = await subjectsOf(session, stream, '$O.*.M.>');
  if ([chunks, descriptions].some(({ subjects, total }) => total > subjects.length)) {
    throw new Error(
      'This bucket has more objects than the server lists at once, so its chunks cannot be checked here.',
    );
  }
  const named = new Set<string | undefined>();
  await forEachLimited(descriptions.subjects, signal, async (subject) => {
    const message = await last(subject);
    const [object] = message ? objectOf(message) : [];
    if (object && !object.isDeleted) named.add(object.nuid);
  });
  const abandoned: Chunks[] = [];
  const unnamed = chunks.subjects.filter((subject) => !named.has(subject.split('.').at(-1)));
  await forEachLimited(unnamed, signal, async (subject) => {
    const message = await last(subject);
    if (message)
      abandoned.push({ subject, count: chunks.counts[subject] ?? 0, lastSeq: message.seq, lastTime: message.time });
  });
  return abandoned.sort((one, other) => one.lastSeq - other.lastSeq);
}
