import { isObject, type Json, type JsonObject, stringifyExact } from './exact-json';

/** Converts between a field of a configuration and the text of its input. */
interface Format {
  show(value: Json): string;
  /** Throws if the text is invalid. */
  read(text: string, before: Json | undefined): Json;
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

const words = (text: string) => text.split(/\s+/);
const items = (value: Json | undefined) => (Array.isArray(value) ? value : []);

export const TEXT: Format = { show: String, read: (text) => text };
export const FLAG: Format = { show: (value) => (value ? 'on' : ''), read: () => true };
export const WORDS: Format = { show: (value) => items(value).join(' '), read: words };
export const COUNT = quantity({ '': 1 }, 'a whole number');
export const SIZE = quantity(
  { TiB: 2 ** 40, GiB: 2 ** 30, MiB: 2 ** 20, KiB: 2 ** 10, B: 1, '': 1 },
  'a whole number with B, KiB, MiB, GiB or TiB',
);
export const DURATION = quantity(
  { d: 86_400e9, h: 3_600e9, m: 60e9, s: 1e9, ms: 1e6, ns: 1 },
  'a whole number with ms, s, m, h or d',
);
export const DURATIONS: Format = {
  show: (value) => items(value).map(DURATION.show).join(' '),
  read: (text) => words(text).map((word) => DURATION.read(word, undefined)),
};
export const MIRROR: Format = {
  show: (value) => (isObject(value) ? String(value.name) : ''),
  read: (name, before) => ({ ...(isObject(before) ? before : {}), name }),
};
/** A source that stays keeps its filters and its other fields. */
export const SOURCES: Format = {
  show: (value) => [...new Set(items(value).map(MIRROR.show))].join(' '),
  read: (text, before) =>
    [...new Set(words(text))].flatMap((name) => {
      const kept = items(before).filter((source) => MIRROR.show(source) === name);
      return kept.length > 0 ? kept : [{ name }];
    }),
};

/** Shown in the largest unit that is exact. The server's 0 and -1 for "no limit" are an empty input. */
function quantity(units: Record<string, number>, allowed: string): Format {
  const factors = Object.entries(units).map(([unit, factor]) => ({ unit, factor: BigInt(factor) }));
  return {
    show(value) {
      if (!/^-?\d+$/.test(String(value))) return String(value);
      const amount = BigInt(String(value));
      const exact = factors.find(({ factor }) => amount % factor === 0n);
      return exact && amount > 0n ? `${amount / exact.factor}${exact.unit}` : '';
    },
    read(text) {
      const [, digits, name] = /^(\d+)\s*([a-z]*)$/.exec(text.toLowerCase()) ?? [];
      const known = factors.find(({ unit }) => unit.toLowerCase() === name);
      if (!digits || !known) throw new Error(`"${text}" must be ${allowed}.`);
      return BigInt(digits) * known.factor;
    },
  };
}

export function settingText(config: JsonObject, setting: Setting): string {
  if (setting.singular && config[setting.singular]) return String(config[setting.singular]);
  const value = valueAt(config, setting.path);
  return value === undefined || value === null ? '' : setting.format.show(value);
}

/** Changes only the edited fields, so that all others stay as they are, known or not. */
export function applyEdits(config: JsonObject, sections: Sections, edits: Edits): JsonObject {
  let result = config;
  for (const setting of Object.values(sections).flat()) {
    const text = edits[setting.label]?.trim();
    if (text === undefined || text === settingText(config, setting)) continue;
    try {
      const value = text === '' ? undefined : setting.format.read(text, valueAt(config, setting.path));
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
