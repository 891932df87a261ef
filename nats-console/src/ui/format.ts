const LOCALE = 'en-US';
const whole = new Intl.NumberFormat(LOCALE, { maximumFractionDigits: 0 });
const short = new Intl.NumberFormat(LOCALE, { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat(LOCALE, { notation: 'compact', maximumSignificantDigits: 3 });

type Unit = readonly [name: string, size: number];
const BYTES: Unit[] = [
  ['TiB', 2 ** 40],
  ['GiB', 2 ** 30],
  ['MiB', 2 ** 20],
  ['KiB', 2 ** 10],
];
const NANOS: Unit[] = [
  ['d', 86_400e9],
  ['h', 3600e9],
  ['min', 60e9],
  ['s', 1e9],
  ['ms', 1e6],
  ['µs', 1e3],
];

function inUnits(value: number, units: Unit[], smallest: string): string {
  const [name, size] = units.find(([, each]) => value >= each) ?? [smallest, 1];
  return `${(value / size < 1000 ? short : whole).format(value / size)} ${name}`;
}

export const formatCount = (value: number) => whole.format(value);
export const formatCompact = (value: number) => compact.format(value);
export const formatRate = (perSecond: number) => `${compact.format(Math.round(10 * perSecond) / 10)}/s`;
export const formatBytes = (bytes: number) => inUnits(Math.round(bytes), BYTES, 'B');
export const formatNanos = (nanos: number) => inUnits(nanos, NANOS, nanos ? 'ns' : 's');
export const plural = (count: number, noun: string) => `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;

export type Moment = Date | string | number;

/** Local time; the Swedish format is that of ISO 8601. */
export const formatTime = (time: Moment) => new Date(time).toLocaleString('sv');
export const formatClock = (time: Moment) => new Date(time).toLocaleTimeString('sv');

/** "3 min ago" or "in 2 d"; "never" for Go's zero time. */
export function formatAgo(time: Moment | undefined, now = Date.now()): string {
  const millis = new Date(time ?? 0).getTime();
  if (!(millis > 0)) {
    return 'never';
  }
  const nanos = Math.abs(now - millis) * 1e6;
  const unit = NANOS.find(([, size]) => nanos >= size && size >= 1e9);
  if (!unit) {
    return 'just now';
  }
  const span = `${Math.floor(nanos / unit[1])} ${unit[0]}`;
  return millis > now ? `in ${span}` : `${span} ago`;
}
