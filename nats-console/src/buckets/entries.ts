import { JetStreamApiError, type StoredMsg } from '@nats-io/jetstream';
import { type KV, Kvm } from '@nats-io/kv';
import type { Session } from '../nats';
import { headerLines } from '../ui';

export const HISTORY_MAX = 64;

export const WRONG_LAST_SEQUENCE = [10071, 10164];

/** One revision of a key. */
export interface Entry {
  key: string;
  revision: number;
  time: Date;
  headers: string;
  value: Uint8Array;
  isDeleted: boolean;
}

/** The subjects of keys. A mirror has those of the bucket that it mirrors. */
export const keyFilter = (keys: string) => `$KV.*.${keys}`;

export const keyOf = (subject: string) => subject.split('.').slice(2).join('.');

export function entryOf(message: StoredMsg): Entry {
  const headers = headerLines(() => message.header);
  return {
    key: keyOf(message.subject),
    revision: message.seq,
    time: message.time,
    headers,
    value: message.data,
    isDeleted: /^(KV-Operation: (DEL|PURGE)|Nats-Marker-Reason:)/m.test(headers),
  };
}

/** Returns the key, or throws. Other publishers can store keys that the clients of a bucket do not write. */
export function checkKey(key: string): string {
  if (!/^[\w/=-]+(\.[\w/=-]+)*$/.test(key)) {
    throw new Error(
      `“${key}” is not a valid key. Use ASCII letters, digits and - _ / =, with single dots between them.`,
    );
  }
  return key;
}

/** Runs a write that expects a revision, and throws `conflict` if the key has another. */
export async function writeChecked<T>(
  { js }: Session,
  bucket: string,
  conflict: string,
  write: (kv: KV) => Promise<T>,
): Promise<T> {
  try {
    return await write(await new Kvm(js).open(bucket));
  } catch (error) {
    throw error instanceof JetStreamApiError && WRONG_LAST_SEQUENCE.includes(error.code) ? new Error(conflict) : error;
  }
}
