import type { StoredMsg } from '@nats-io/jetstream';
import type { Session } from '../nats';
import { messagesAfter, streamOf } from './bucket';

const CHUNKS_AT_ONCE = 32;

/** The description of an object (ADR-20). */
export interface StoredObject {
  subject: string;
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

export const toBase64Url = (bytes: Iterable<number>) =>
  btoa(String.fromCharCode(...bytes))
    .replaceAll('+', '-')
    .replaceAll('/', '_');

const tokenOf = (name: string) => toBase64Url(new TextEncoder().encode(name));

/** The token that the JavaScript client writes, as the console of 0.9.0 did. */
function latin1TokenOf(name: string): string | undefined {
  const codes = [...name].map((char) => char.charCodeAt(0));
  return codes.every((code) => code < 256) ? toBase64Url(codes) : undefined;
}

/** The last token of a description's subject as jnats and the starter write it, and as the clients with the URL alphabet do. */
export function utf8TokensOf(name: string): [string, string] {
  const token = tokenOf(name);
  return [token.replaceAll('-', '+').replaceAll('_', '/'), token];
}

export const tokensOf = (name: string) => [...new Set([...utf8TokensOf(name), latin1TokenOf(name) ?? tokenOf(name)])];

/** The subjects that an object's description may have, in whichever bucket a mirror has it from. */
export const descriptionFilters = (name: string) => tokensOf(name).map((token) => `$O.*.M.${token}`);

/** The last token of a description's subject is the object's name, in UTF-8 or else in Latin-1. */
export function nameOf(subject: string): string {
  try {
    const bytes = fromBase64Url(subject.slice(subject.lastIndexOf('.') + 1));
    const name = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
    return tokenOf(name) === toBase64Url(bytes) ? name : String.fromCharCode(...bytes);
  } catch {
    return subject;
  }
}

export function isNamedBy(subject: string, name: string): boolean {
  return (
    /^(?:[^.]+\.){3}[\w+/=-]+$/.test(subject) &&
    (nameOf(subject) === name || subject.endsWith(`.${latin1TokenOf(name)}`))
  );
}

/** Clients write the descriptions, so no field is trusted to have its type. */
export function objectOf(message: StoredMsg): StoredObject[] {
  try {
    const info = message.json<Record<string, unknown> & { options?: { link?: { bucket: unknown } } }>();
    const link = info.options?.link;
    return [
      {
        subject: message.subject,
        name:
          typeof info.name === 'string' && isNamedBy(message.subject, info.name) ? info.name : nameOf(message.subject),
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
