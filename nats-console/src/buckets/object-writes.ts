// The client's object store encodes names as Latin-1, and purges the chunks of an upload whose last acknowledgement is late.
import { JetStreamApiError } from '@nats-io/jetstream';
import { headers, nuid } from '@nats-io/nats-core';
import { sha256 } from 'js-sha256';
import type { Session } from '../nats';
import { streamOf } from './bucket';
import { WRONG_LAST_SEQUENCE } from './entries';
import { isNamedBy, toBase64Url, tokensOf, utf8TokensOf } from './objects';

const CHUNK_BYTES = 128 << 10;
/** The account's or the bucket's limits. */
const NO_ROOM = [10002, 10077];

/** The latest message on the subject of a description. */
interface Description {
  subject: string;
  revision: number;
  info: Record<string, unknown>;
}

interface Upload {
  signal: AbortSignal;
  onProgress: (bytes: number) => void;
  /** From here on, `signal` has no effect. */
  onCommit: () => void;
}

/** Another client has written or deleted the object since it was looked up. */
export class ObjectChangedError extends Error {
  constructor(name: string) {
    super(`Someone has changed ${name} meanwhile. Nothing was written.`);
  }
}

const streamOfBucket = (name: string) => streamOf({ kind: 'objects', name });

async function describe({ jsm }: Session, bucket: string, subject: string): Promise<Description | undefined> {
  const message = await jsm.streams.getMessage(streamOfBucket(bucket), { last_by_subj: subject });
  return message ? { subject: message.subject, revision: message.seq, info: message.json() } : undefined;
}

/** Removing an object purges the subject that its description names. */
function checkRemovable({ subject, info }: Description, name: string) {
  if (!isNamedBy(subject, name) || info.name !== name || !/^[\w-]*$/.test(String(info.nuid ?? ''))) {
    throw new Error(`The description of ${name} refers to other objects. Delete that message in the bucket’s stream.`);
  }
}

/** The objects with this name, which clients encode in different ways. */
export async function findObjects(session: Session, bucket: string, name: string): Promise<Description[]> {
  const found: Description[] = [];
  for (const token of tokensOf(name)) {
    const description = await describe(session, bucket, `$O.${bucket}.M.${token}`);
    if (!description || description.info.deleted === true) continue;
    // Its Latin-1 bytes may be the UTF-8 of another name.
    if (!utf8TokensOf(name).includes(token) && description.info.name !== name) continue;
    checkRemovable(description, name);
    found.push(description);
  }
  return found;
}

/** Stores the file in the place of `replaced`. After any failure, the old or the new object is complete. */
export async function putObject(session: Session, bucket: string, file: File, replaced: Description[], upload: Upload) {
  const { name } = file;
  const tokens = utf8TokensOf(name);
  // A replacement stays where other clients have found the object so far.
  const token = tokens.find((each) => replaced.some(({ subject }) => subject.endsWith(`.${each}`))) ?? tokens[0];
  const subject = `$O.${bucket}.M.${token}`;
  const id = nuid.next();
  const discard = () => purge(session, bucket, `$O.${bucket}.C.${id}`).catch(() => {});

  let content: object;
  let revision: number;
  try {
    content = await sendChunks(session, `$O.${bucket}.C.${id}`, file, upload);
    // Read first, so that the server refuses the write after any change that the second lookup has missed.
    revision = (await describe(session, bucket, subject))?.revision ?? 0;
    if (revisionsOf(await findObjects(session, bucket, name)) !== revisionsOf(replaced)) {
      throw new ObjectChangedError(name);
    }
    upload.signal.throwIfAborted();
  } catch (error) {
    await discard();
    throw error;
  }
  upload.onCommit();
  try {
    await write(session, subject, { name, bucket, nuid: id, mtime: new Date(), ...content }, revision);
  } catch (error) {
    const stored = await describe(session, bucket, subject).catch(() => undefined);
    if (stored?.info.nuid !== id) {
      if (!isRefusal(error)) {
        throw new Error(
          `The server has not confirmed ${name}, and may still store it. Check the list, and later the abandoned chunks.`,
        );
      }
      await discard();
      throw conflictOr(error, name);
    }
  }
  for (const old of replaced) {
    if (old.subject !== subject) await purge(session, bucket, old.subject);
    // What stays is listed as abandoned.
    await purgeChunks(session, bucket, old).catch(() => {});
  }
}

const revisionsOf = (descriptions: Description[]) => descriptions.map(({ revision }) => revision).join();

async function sendChunks({ js, nc }: Session, subject: string, file: File, { signal, onProgress }: Upload) {
  const chunkBytes = Math.min(CHUNK_BYTES, nc.info?.max_payload ?? CHUNK_BYTES);
  const digest = sha256.create();
  let chunks = 0;
  for (let offset = 0; offset < file.size; offset += chunkBytes, chunks++) {
    onProgress(offset);
    const chunk = new Uint8Array(await file.slice(offset, offset + chunkBytes).arrayBuffer());
    signal.throwIfAborted();
    digest.update(chunk);
    await js.publish(subject, chunk);
  }
  return {
    size: file.size,
    chunks,
    digest: `SHA-256=${toBase64Url(digest.digest())}`,
    options: { max_chunk_size: chunkBytes },
  };
}

export async function deleteObject(session: Session, bucket: string, subject: string, name: string) {
  const description = await describe(session, bucket, `$O.${bucket}.M.${subject.split('.').slice(3).join('.')}`);
  if (!description || description.info.deleted === true) throw new Error(`${name} is no longer in this bucket.`);
  checkRemovable(description, name);
  const marker = { ...description.info, deleted: true, size: 0, chunks: 0, digest: '' };
  await write(session, description.subject, marker, description.revision).catch((error) => {
    throw conflictOr(error, name);
  });
  await purgeChunks(session, bucket, description);
}

/** Writes only if the subject still has that revision, or for 0 no message. */
function write({ js }: Session, subject: string, info: object, revision: number) {
  const options = { headers: headers() };
  options.headers.set('Nats-Rollup', 'sub');
  options.headers.set('Nats-Expected-Last-Subject-Sequence', String(revision));
  return js.publish(subject, JSON.stringify(info), options);
}

const purge = ({ jsm }: Session, bucket: string, filter: string) =>
  jsm.streams.purge(streamOfBucket(bucket), { filter });

/** A link has none. */
async function purgeChunks(session: Session, bucket: string, { info }: Description) {
  if (info.nuid) await purge(session, bucket, `$O.${bucket}.C.${info.nuid}`);
}

/** After any other error, such as a change of the leader, the message may still be stored. */
function isRefusal(error: unknown): boolean {
  return error instanceof JetStreamApiError && (error.status === 400 || NO_ROOM.includes(error.code));
}

function conflictOr(error: unknown, name: string): unknown {
  return error instanceof JetStreamApiError && WRONG_LAST_SEQUENCE.includes(error.code)
    ? new ObjectChangedError(name)
    : error;
}
