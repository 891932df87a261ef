import { expect, test } from 'vitest';
import { decodeText, hexDump, indentJson } from './payload';

test('indents JSON without changing numbers or strings', () => {
  expect(indentJson('{"id":9007199254740993, "a":[],"s":"{\\", }"}')).toBe(
    '{\n  "id": 9007199254740993,\n  "a": [],\n  "s": "{\\", }"\n}',
  );
  expect(indentJson('{"cut":')).toBeUndefined();
});

test('keeps the text of deeply nested JSON linear', () => {
  expect(indentJson('['.repeat(2000) + ']'.repeat(2000))?.length).toBeLessThan(200_000);
});

test('tells text that is cut within a character from binary data', () => {
  expect(decodeText(new TextEncoder().encode('aä'), 2)).toBe('a');
  expect([decodeText(Uint8Array.of(0xff)), decodeText(Uint8Array.of(0))]).toEqual([undefined, undefined]);
});

test('shows offset, bytes and characters', () => {
  expect(hexDump(Uint8Array.of(0x41, 0))).toMatch(/^0000 {2}41 00 +A\.$/);
});
