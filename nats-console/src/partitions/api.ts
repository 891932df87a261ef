import type { StreamInfo } from '@nats-io/jetstream';
import { type Session, useLive } from '../nats';
import { apiSubject, checkName, listAll } from '../streams/api';
import { NAMES_REFRESH_MILLIS } from '../streams/info-page';
import type { Draft } from '../ui';
import { assemble, type PartitionedStream } from './partitioned';
import { KEY_HEADER, keyOf, type Partitioning, partitionOf, prefixOf, splitName } from './partitioning';

/** For more candidates, one list of all streams is cheaper than a list for each. */
const LISTS_MAX = 10;

/** The partitions of a stream are found by the subjects that they capture. */
const partitionsOf = (stream: string) => ({ subject: `${checkName(stream)}.*.>` });

const mayList = (session: Session) =>
  !session.isSystem && ['STREAM.NAMES', 'STREAM.LIST'].every((each) => session.mayPublish(apiSubject(each)));

/** All partitioned streams; none for a user who may not list streams. */
async function loadAll(session: Session): Promise<PartitionedStream[]> {
  if (!mayList(session)) return [];
  const names = await listAll<string>(session, apiSubject('STREAM.NAMES'));
  const candidates = [...new Set(names.flatMap((name) => splitName(name)?.stream ?? []))];
  const filters = candidates.length > LISTS_MAX ? [{}] : candidates.map(partitionsOf);
  const lists = await Promise.all(
    filters.map((filter) => listAll<StreamInfo>(session, apiSubject('STREAM.LIST'), filter)),
  );
  return assemble(names, lists.flat());
}

export function usePartitionedStreams() {
  return useLive(['partitioned streams'], loadAll, { refreshMillis: NAMES_REFRESH_MILLIS });
}

/** Its data is null if there is no such stream, none of its partitions responds, or the user may not list streams. */
export function usePartitionedStream(stream: string | undefined, refreshMillis?: number) {
  const load = async (session: Session) => {
    if (!mayList(session)) return null;
    const filter = partitionsOf(stream ?? '');
    const [names, infos] = await Promise.all([
      listAll<string>(session, apiSubject('STREAM.NAMES'), filter),
      listAll<StreamInfo>(session, apiSubject('STREAM.LIST'), filter),
    ]);
    return assemble(names, infos).find((each) => each.stream === stream) ?? null;
  };
  return useLive(['partitioned stream', stream], load, { enabled: Boolean(stream), refreshMillis });
}

type Message = Pick<Draft, 'subject' | 'headers'>;

/** Where the starter would send a message; undefined for a subject of another stream. */
export function addressIn(partitioning: Partitioning, { subject, headers }: Message) {
  const key = keyOf(partitioning, subject, headers?.get(KEY_HEADER));
  if (key === undefined) return undefined;
  const number = partitionOf(partitioning, key);
  return {
    subject: prefixOf(partitioning, number) + subject,
    place: `partition ${number} of ${partitioning.stream}`,
  };
}

/** The same for whichever partitioned stream has the subject. Without JetStream there is none, and publishing must still work. */
export async function findAddress(session: Session, message: Message) {
  const streams = await loadAll(session).catch(() => []);
  return streams.map((each) => addressIn(each, message)).find(Boolean);
}
