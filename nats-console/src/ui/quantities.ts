// Reads what people type as the `nats` tool does. Where the tool would skip a part of the text, this throws.
import { formatTime } from './format';

const SECOND = 1_000_000_000n;
const DAY = 86_400n * SECOND;

/** Case matters: m is a minute, and M a month. */
const NANOS: [names: string[], size: bigint][] = [
  [['ns'], 1n],
  [['us', 'µs'], 1000n],
  [['ms'], 1_000_000n],
  [['s'], SECOND],
  [['m'], 60n * SECOND],
  [['h'], 3600n * SECOND],
  [['d', 'D'], DAY],
  [['w', 'W'], 7n * DAY],
  [['M'], 30n * DAY],
  [['y', 'Y'], 365n * DAY],
];
const NANOS_IN_WORDS = Object.entries({
  day: DAY,
  hour: 3600n * SECOND,
  minute: 60n * SECOND,
  second: SECOND,
  millisecond: 1_000_000n,
  nanosecond: 1n,
});
const INT64_MAX = 2n ** 63n - 1n;
const NO_LIMIT = '-1';

/** In nanoseconds; 0 for no limit. */
export function parseDuration(text: string): bigint {
  if (text === '0' || text === NO_LIMIT) return 0n;
  const part = /(\d+(?:\.\d+)?|\.\d+)\s*([a-zA-Zµ]+)\s*/g;
  const unclear = new Error(
    `"${text}" must be numbers with units, such as 1h30m: ms, s, m (minutes), h, d, w, M (30 days) or y.`,
  );
  if (text === '' || text.replace(part, '') !== '') throw unclear;
  let nanos = 0n;
  for (const [, amount = '', name = ''] of text.matchAll(part)) {
    const unit = NANOS.find(([names]) => names.includes(name));
    if (!unit) throw unclear;
    nanos += times(amount, unit[1], text);
  }
  return inRange(nanos, text);
}

/** In bytes; -1 for no limit. Every unit is a power of 1024, also KB and MB. */
export function parseSize(text: string): bigint {
  if (text === NO_LIMIT) return -1n;
  const [, amount, prefix = ''] = /^(\d+(?:\.\d+)?)\s*(?:([KMGT])(?:I?B)?|B)?$/.exec(text.toUpperCase()) ?? [];
  if (!amount) throw new Error(`"${text}" must be a number of bytes, or one with K, M, G or T, such as 500MB.`);
  if (/^[1-9]\d{0,2}\.\d{3}$/.test(amount)) {
    throw new Error(`"${text}" is unclear: the dot may separate thousands. Write it without one, in a smaller unit.`);
  }
  return inRange(times(amount, 1024n ** BigInt(['', 'K', 'M', 'G', 'T'].indexOf(prefix)), text), text);
}

/** -1 for no limit. */
export function parseCount(text: string): bigint {
  if (!/^(\d+|-1)$/.test(text)) throw new Error(`"${text}" must be a whole number, without separators or a unit.`);
  return inRange(BigInt(text), text);
}

/** Items between commas or blanks. One of `kept` stays whole, although it has a comma. */
export function parseList(text: string, kept: unknown[] = []): string[] {
  return text
    .split(/\s+/)
    .flatMap((word) => (kept.includes(word) ? word : word.split(',')))
    .filter(Boolean);
}

/** A date with a time, which is local unless it has a zone, or a duration before `now`. */
export function parseMoment(text: string, now = Date.now()): Date {
  const [, day, clock = '00:00', zone = ''] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?)?$/.exec(text) ?? [];
  if (!day && /^[\d.]+\s*[a-zA-Zµ]/.test(text)) return new Date(now - Number(parseDuration(text) / 1_000_000n));
  const moment = new Date(`${day}T${clock}${zone}`);
  // Date takes February 30 for a day in March.
  if (Number.isNaN(moment.getTime()) || !new Date(`${day}T00:00Z`).toISOString().startsWith(`${day}`)) {
    throw new Error(`"${text}" must be a time such as 2030-01-31 12:00, or how long ago, such as 2h.`);
  }
  return moment;
}

export function describeDuration(nanos: bigint): string {
  const parts: string[] = [];
  let rest = nanos;
  for (const [name, size] of NANOS_IN_WORDS) {
    if (rest >= size) parts.push(counted(rest / size, name));
    rest %= size;
  }
  return parts.join(' ') || 'not set';
}

export const describeSize = (bytes: bigint) => (bytes > 0n ? counted(bytes, 'byte') : 'no limit');

export const describeMoment = (moment: Date) => `${formatTime(moment)} local time (${moment.toISOString()})`;

function counted(count: bigint, noun: string): string {
  return `${count.toLocaleString('en-US')} ${noun}${count === 1n ? '' : 's'}`;
}

function times(decimal: string, unit: bigint, text: string): bigint {
  const [whole = '', fraction = ''] = decimal.split('.');
  const digits = BigInt(whole + fraction);
  const product = (digits * unit) / 10n ** BigInt(fraction.length);
  if (product === 0n && digits > 0n) throw new Error(`"${text}" is too small: it would be 0, which means no limit.`);
  return product;
}

function inRange(value: bigint, text: string): bigint {
  if (value > INT64_MAX) throw new Error(`"${text}" is too large. Leave the field empty for no limit.`);
  return value;
}
