/** JSON whose large integers are bigints: a number cannot hold more than 104 days in nanoseconds. */
export type Json = string | number | bigint | boolean | null | Json[] | JsonObject;

export interface JsonObject {
  [key: string]: Json | undefined;
}

const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g;
/** Carries integers through `JSON` as strings. Random, so that no data has it. */
const MARK = `integer-${crypto.getRandomValues(new Uint32Array(4)).join('-')}:`;

export function parseExact(text: string): JsonObject {
  // Parsed as it is first, so that a syntax error names the right position.
  if (!isObject(JSON.parse(text))) throw new SyntaxError('Expected a JSON object in braces');
  const marked = text.replace(STRING_OR_NUMBER, (token) =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${MARK}${token}"` : token,
  );
  return JSON.parse(marked, (_, value) =>
    typeof value === 'string' && value.startsWith(MARK) ? BigInt(value.slice(MARK.length)) : value,
  );
}

export function stringifyExact(json: Json, indent = 0): string {
  const marked = JSON.stringify(json, (_, value) => (typeof value === 'bigint' ? MARK + value : value), indent);
  return marked.replace(new RegExp(`"${MARK}(-?\\d+)"`, 'g'), '$1');
}

export function isObject(json: Json | undefined): json is JsonObject {
  return typeof json === 'object' && json !== null && !Array.isArray(json);
}
