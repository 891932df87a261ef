import type { StoredMsg } from '@nats-io/jetstream';
import type { ObjectStore } from '@nats-io/obj';
import type { Session } from '../nats';
import { messagesAfter, streamOf } from './bucket';

const CHUNKS_AT_ONCE = 32;
const PIECE_BYTES = 128 << 10;

/** The description of an object (ADR-20). */
export interface StoredObject {
  name: string;
  time: Date;
  size: number;
  nuid: string;
  digest: string;
  isDeleted: boolean;
  linksTo: string | undefined;
}

const fromBase64Url = (text: string) =>
  Uint8Array.from(atob(text.replaceAll('-', '+').replaceAll('_', '/')), (char) => char.charCodeAt(0));

/** The subject of an object's description, in whichever bucket a mirror has it from. */
export function descriptionFilter(name: string): string {
  const base64 = btoa(String.fromCharCode(...new TextEncoder().encode(name)));
  return `$O.*.M.${base64.replaceAll('+', '-').replaceAll('/', '_')}`;
}

/** The last token of a description's subject is the object's name. */
export function nameOf(subject: string): string {
  try {
    return new TextDecoder().decode(fromBase64Url(subject.slice(subject.lastIndexOf('.') + 1)));
  } catch {
    return subject;
  }
}

/** Clients write the descriptions, so no field is trusted to have its type. */
export function objectOf(message: StoredMsg): StoredObject[] {
  try {
    const info = message.json<Record<string, unknown> & { options?: { link?: { bucket: unknown } } }>();
    const link = info.options?.link;
    return [
      {
        name: nameOf(message.subject),
        time: message.time,
        size: Number(info.size),
        nuid: String(info.nuid),
        digest: String(info.digest),
        isDeleted: info.deleted === true,
        linksTo: link ? String(link.bucket) : undefined,
      },
    ];
  } catch {
    return [];
  }
}

/** Whether the object exists. Throws if removing it would remove others: the client purges the subject that its description names. */
export async function checkRemovable(store: ObjectStore, name: string): Promise<boolean> {
  const info = await store.info(name);
  if (info && (info.name !== name || !/^[\w-]*$/.test(info.nuid ?? ''))) {
    throw new Error(`The description of ${name} refers to other objects. Delete that message in the bucket’s stream.`);
  }
  return info !== null && !info.deleted;
}

export async function readObject(session: Session, bucket: string, object: StoredObject): Promise<Blob> {
  const parts: Blob[] = [];
  let chunks: StoredMsg[] = [];
  do {
    chunks = await messagesAfter(
      session,
      streamOf({ kind: 'objects', name: bucket }),
      `$O.*.C.${object.nuid}`,
      chunks.at(-1)?.seq ?? 0,
      CHUNKS_AT_ONCE,
    );
    parts.push(new Blob(chunks.map(({ data }) => data.slice())));
  } while (chunks.length === CHUNKS_AT_ONCE);
  const content = new Blob(parts);
  // Browsers have SHA-256 only with HTTPS and on localhost.
  if (content.size !== object.size || (window.isSecureContext && !(await hasDigest(content, object.digest)))) {
    throw new Error(`${object.name} does not match its size and digest. It was replaced meanwhile, or is damaged.`);
  }
  return content;
}

async function hasDigest(content: Blob, digest: string): Promise<boolean> {
  const actual = new Uint8Array(await crypto.subtle.digest('SHA-256', await content.arrayBuffer()));
  return actual.join() === fromBase64Url(digest.replace(/^sha-256=/i, '')).join();
}

/** The file in pieces. Once `signal` aborts it fails instead of ending, so that the client removes the chunks and stores no object. */
export function contentOf(file: File, signal: AbortSignal, onProgress: (bytes: number) => void) {
  let offset = 0;
  const pull = async (stream: ReadableStreamDefaultController<Uint8Array>) => {
    onProgress(offset);
    const piece = new Uint8Array(await file.slice(offset, offset + PIECE_BYTES).arrayBuffer());
    signal.throwIfAborted();
    offset += piece.length;
    if (piece.length > 0) stream.enqueue(piece);
    else stream.close();
  };
  return new ReadableStream<Uint8Array>({ pull }, { highWaterMark: 0 });
}
