import {
  describeDuration,
  describeMoment,
  describeSize,
  parseCount,
  parseDuration,
  parseList,
  parseMoment,
  parseSize,
} from '../../ui/quantities';
import { isObject, type Json, type JsonObject, stringifyExact } from './exact-json';

/** Converts between a field of a configuration and the text of its input. */
interface Format {
  show(value: Json): string;
  /** Throws if the text is invalid. */
  read(text: string, before: Json | undefined): Json;
  /** What was read, in words that leave no doubt. */
  describe?(value: Json): string;
}

export interface Setting {
  label: string;
  path: [string] | [string, string];
  /** The field that takes the place of a list with one item. */
  singular?: string;
  format: Format;
  hint?: string;
  placeholder?: string;
  /** Labels by value; the first is the server's default. */
  options?: Record<string, string>;
  /** Whether the server rejects a change after the creation. */
  fixed?: boolean;
}

export type Sections = Record<string, Setting[]>;

/** The text of the inputs that the user has touched, by label. */
export type Edits = Record<string, string>;

const items = (value: Json | undefined) => (Array.isArray(value) ? value : []);
const quoted = (names: Json[]) => names.map((name) => `“${name}”`).join(' and ') || 'none';
const integer = (value: Json) => BigInt(String(value));

export const TEXT: Format = { show: String, read: (text) => text };
export const FLAG: Format = { show: (value) => (value ? 'on' : ''), read: () => true };
export const WORDS: Format = {
  show: (value) => items(value).join(' '),
  read: (text, before) => parseList(text, items(before)),
  describe: (value) => quoted(items(value)),
};
export const COUNT: Format = {
  show: inLargestUnit({ '': 1 }),
  read: parseCount,
  describe: (value) => (integer(value) < 0n ? 'no limit' : integer(value).toLocaleString('en-US')),
};
export const SIZE: Format = {
  show: inLargestUnit({ TiB: 2 ** 40, GiB: 2 ** 30, MiB: 2 ** 20, KiB: 2 ** 10, B: 1 }),
  read: parseSize,
  describe: (value) => describeSize(integer(value)),
};
export const DURATION = {
  show: inLargestUnit({ d: 86_400e9, h: 3_600e9, m: 60e9, s: 1e9, ms: 1e6, ns: 1 }),
  read: parseDuration,
  describe: (value: Json) => describeDuration(integer(value)),
} satisfies Format;
export const DURATIONS: Format = {
  show: (value) => items(value).map(DURATION.show).join(' '),
  read: (text) => parseList(text).map(parseDuration),
  describe: (value) => items(value).map(DURATION.describe).join(', then '),
};
export const MOMENT: Format = {
  show: String,
  read: (text) => parseMoment(text).toISOString(),
  describe: (value) => describeMoment(new Date(String(value))),
};
export const MIRROR: Format = {
  show: (value) => (isObject(value) ? String(value.name) : ''),
  read: (name, before) => ({ ...(isObject(before) ? before : {}), name }),
};
const sourceNames = (value: Json | undefined) => [...new Set(items(value).map(MIRROR.show))];
/** A source that stays keeps its filters and its other fields. */
export const SOURCES: Format = {
  show: (value) => sourceNames(value).join(' '),
  read: (text, before) =>
    [...new Set(parseList(text, sourceNames(before)))].flatMap((name) => {
      const kept = items(before).filter((source) => MIRROR.show(source) === name);
      return kept.length > 0 ? kept : [{ name }];
    }),
  describe: (value) => quoted(sourceNames(value)),
};

/** Shows the largest unit that is exact. The server's 0 and -1 for "no limit" are an empty input. */
function inLargestUnit(units: Record<string, number>): Format['show'] {
  const factors = Object.entries(units).map(([unit, factor]) => ({ unit, factor: BigInt(factor) }));
  return (value) => {
    if (!/^-?\d+$/.test(String(value))) return String(value);
    const amount = integer(value);
    const exact = factors.find(({ factor }) => amount % factor === 0n);
    return exact && amount > 0n ? `${amount / exact.factor}${exact.unit}` : '';
  };
}

export function settingText(config: JsonObject, setting: Setting): string {
  if (setting.singular && config[setting.singular]) return String(config[setting.singular]);
  const value = valueAt(config, setting.path);
  return value === undefined || value === null ? '' : setting.format.show(value);
}

/** What the text of an input would be saved as; undefined for a field that takes it as it is. */
export function describerOf(config: JsonObject, setting: Setting) {
  const { describe } = setting.format;
  return describe && ((text: string) => describe(read(config, setting, text)));
}

function read(config: JsonObject, { format, path, singular }: Setting, text: string): Json {
  const only = singular && config[singular];
  return format.read(text, only ? [only] : valueAt(config, path));
}

/** Changes only the edited fields, so that all others stay as they are, known or not. */
export function applyEdits(config: JsonObject, sections: Sections, edits: Edits): JsonObject {
  let result = config;
  for (const setting of Object.values(sections).flat()) {
    const text = edits[setting.label]?.trim();
    if (text === undefined || text === settingText(config, setting)) continue;
    try {
      const value = text === '' ? undefined : read(config, setting, text);
      const only = setting.singular && items(value).length === 1 ? items(value)[0] : undefined;
      result = withValue(result, setting.path, only ? undefined : value);
      if (setting.singular) result[setting.singular] = only;
    } catch (cause) {
      throw new Error(`${setting.label}: ${(cause as Error).message}`, { cause });
    }
  }
  return result;
}

/** The top-level fields that differ. */
export function changedFields(before: JsonObject, after: JsonObject): string[] {
  return Object.keys({ ...before, ...after }).filter(
    (key) => stringifyExact(before[key] ?? null) !== stringifyExact(after[key] ?? null),
  );
}

function valueAt(config: JsonObject, [key, inner]: Setting['path']): Json | undefined {
  const value = config[key];
  if (inner === undefined) return value;
  return isObject(value) ? value[inner] : undefined;
}

function withValue(config: JsonObject, [key, inner]: Setting['path'], value: Json | undefined): JsonObject {
  const outer = config[key];
  return { ...config, [key]: inner === undefined ? value : { ...(isObject(outer) ? outer : {}), [inner]: value } };
}
