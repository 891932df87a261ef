// Buckets are read by message get, not by the client's watchers: these create consumers, which a user who only reads may not.
import type { StoredMsg, StreamInfo } from '@nats-io/jetstream';
import { checkSubject, requestJson, type Session, useLive } from '../nats';
import { apiSubject } from '../streams/api';

export const KINDS = { kv: 'Key-value', objects: 'Objects' };

export interface Bucket {
  kind: keyof typeof KINDS;
  name: string;
}

const LARGE_BUCKET_SUBJECTS = 5000;

export const streamOf = ({ kind, name }: Bucket) => `${kind === 'kv' ? 'KV' : 'OBJ'}_${name}`;

export async function listBuckets({ jsm }: Session): Promise<Bucket[]> {
  const buckets: Bucket[] = [];
  for await (const stream of jsm.streams.names()) {
    const [, prefix, name] = /^(KV|OBJ)_(.+)$/.exec(stream) ?? [];
    if (name) {
      buckets.push({ kind: prefix === 'KV' ? 'kv' : 'objects', name });
    }
  }
  return buckets.sort((one, other) => one.name.localeCompare(other.name));
}

export function useBucketInfo(bucket: Bucket) {
  return useLive(['bucket', bucket], ({ jsm }) => jsm.streams.info(streamOf(bucket)));
}

/** The subjects that one response of the server holds, with their numbers of messages, and the number of all that match. */
export async function subjectsOf({ nc }: Session, stream: string, filter: string) {
  const info = await requestJson<StreamInfo & { total: number }>(nc, apiSubject('STREAM.INFO', stream), {
    subjects_filter: checkSubject(filter, 'filter'),
  });
  const counts = info.state.subjects ?? {};
  return { counts, subjects: Object.keys(counts).sort(), total: info.total };
}

/** The subjects that match `filter`. Those that match `wanted` come first, also if the response for `filter` has no room for them. */
export function useSubjects({ config, state }: StreamInfo, filter: string, wanted: string[]) {
  const listed = useLive(
    ['bucket subjects', config.name, filter],
    (session) => subjectsOf(session, config.name, filter),
    (state.num_subjects ?? 0) > LARGE_BUCKET_SUBJECTS ? { refreshMillis: 60_000 } : {},
  );
  const named = useLive(
    ['bucket subjects', config.name, wanted],
    (session) => Promise.all(wanted.map((each) => subjectsOf(session, config.name, each))),
    { enabled: wanted.length > 0 },
  );
  const subjects = [
    ...new Set([...(named.data?.flatMap((each) => each.subjects) ?? []), ...(listed.data?.subjects ?? [])]),
  ];
  return { data: listed.data && { subjects, total: listed.data.total }, error: listed.error ?? named.error };
}

/** Changes with the content: also if a message expires, or the bucket is created again. */
export const versionOf = ({ created, state }: StreamInfo) => [created, state.last_seq, state.messages];

/** The last message of each subject, loaded again when the bucket has changed. */
export function useLastMessages(info: StreamInfo, subjects: string[]) {
  const { config } = info;
  return useLive(
    ['bucket values', config.name, versionOf(info), subjects],
    async ({ jsm }) => {
      const messages = await Promise.all(
        subjects.map((subject) => jsm.streams.getMessage(config.name, { last_by_subj: subject })),
      );
      return messages.filter((message) => message !== null);
    },
    { refreshMillis: false, keepPrevious: true },
  );
}

/** The messages that match, after a sequence. */
export async function messagesAfter(
  { jsm }: Session,
  stream: string,
  filter: string,
  after: number,
  max: number,
): Promise<StoredMsg[]> {
  const messages: StoredMsg[] = [];
  while (messages.length < max) {
    const request = { seq: (messages.at(-1)?.seq ?? after) + 1, next_by_subj: filter };
    const next = await jsm.streams.getMessage(stream, request);
    if (!next) {
      break;
    }
    messages.push(next);
  }
  return messages;
}
