import type { StreamConfig } from '@nats-io/jetstream';
import { matches } from '../nats/subjects';

export const KEY_HEADER = 'Nats-Msg-Key';

/** How a stream is divided, as the starter writes it into the metadata of each partition. */
export interface Partitioning {
  /** The name by which applications know the whole. */
  stream: string;
  count: number;
  /** Whether it has had fewer partitions. Its prefixes then name the count. */
  hasGrown?: boolean;
  /** The variable of the subjects that is the key. Without one, the message key is, or else the subject. */
  by?: string;
  /** Such as `orders.{customer}.>`. */
  templates: string[];
}

/** The stream and number that a name stands for, if it is that of a partition; only the metadata can tell. */
export function splitName(name: string) {
  const [, stream, number] = /^(.+)-(0|[1-9]\d{0,3})$/.exec(name) ?? [];
  return stream ? { stream, number: Number(number) } : undefined;
}

/** Undefined for any other stream, also for a copy of a partition under another name. */
export function partitioningIn({
  name,
  metadata = {},
}: Pick<StreamConfig, 'name' | 'metadata'>): Partitioning | undefined {
  const { 'partition.of': stream, 'partition.count': count = '', 'partition.subjects': subjects = '' } = metadata;
  if (!stream || name !== `${stream}-${metadata['partition.number']}` || !/^[1-9]\d{0,3}$/.test(count))
    return undefined;
  const hasGrown = (metadata['partition.former_counts'] ?? '0') !== '0';
  const templates = subjects.split(' ').filter(Boolean);
  return { stream, count: Number(count), hasGrown, by: metadata['partition.by'], templates };
}

export const filterOf = (template: string) => template.replace(/(?<![^.])\{[^.]+\}(?![^.])/g, '*');

const keyTokenOf = ({ by }: Partitioning, template: string) => (by ? template.split('.').indexOf(`{${by}}`) : -1);

/** What chooses the partition; undefined for a subject of another stream. `header` is the value of `KEY_HEADER`. */
export function keyOf(partitioning: Partitioning, subject: string, header?: string): string | undefined {
  const template = partitioning.templates.find((each) => matches(filterOf(each), subject));
  if (!template) return undefined;
  if (partitioning.by) return subject.split('.')[keyTokenOf(partitioning, template)];
  return header ? decodeKey(header) : subject;
}

/** A percent sign that begins no character stands for itself, and alone for the empty key. */
function decodeKey(header: string): string {
  const character = /%[0-7][\da-f]|%[c-f][\da-f](%[89ab][\da-f])+/gi;
  const decode = (escaped: string) => {
    try {
      return decodeURIComponent(escaped);
    } catch {
      return escaped;
    }
  };
  return header === '%' ? '' : header.replace(character, decode);
}

/** As the server's `partition()`: FNV-1a of 32 bits. */
export function partitionOf({ count }: Partitioning, key: string): number {
  const hash = new TextEncoder().encode(key).reduce((sum, byte) => Math.imul(sum ^ byte, 0x01000193), 0x811c9dc5);
  return (hash >>> 0) % count;
}

/** What a subject begins with on its way to a partition. */
export function prefixOf({ stream, count, hasGrown }: Partitioning, number: number): string {
  return hasGrown ? `${stream}.${number}of${count}.` : `${stream}.${number}.`;
}

/** The entries of a server's `mappings` through which any client can publish; none if the key is not in the subject. */
export function mappingsOf(partitioning: Partitioning): string[] {
  const { stream, count, hasGrown, templates } = partitioning;
  const first = hasGrown ? `${stream}-of${count}` : stream;
  return templates
    .filter((template) => keyTokenOf(partitioning, template) >= 0)
    .map((template) => {
      const tokens = filterOf(template).split('.');
      const wildcardAt = (index: number) => tokens.slice(0, index + 1).filter((token) => token === '*').length;
      const same = tokens.map((token, index) => (token === '*' ? `{{wildcard(${wildcardAt(index)})}}` : token));
      const key = wildcardAt(keyTokenOf(partitioning, template));
      return `"${tokens.join('.')}": "${first}.{{partition(${count},${key})}}.${same.join('.')}"`;
    });
}
