import { expect, test } from 'vitest';
import { parseExact, stringifyExact } from './config/exact-json';
import { applyEdits, type Edits } from './config/settings';
import { destructiveChanges, STREAM_SETTINGS } from './stream-settings';

const edit = (json: string, edits: Edits) => stringifyExact(applyEdits(parseExact(json), STREAM_SETTINGS, edits));

test('keeps unknown fields and large integers', () => {
  const fields = String.raw`"max_age":9223372036854775807,"new":[-9007199254740993,0.1234567890123456,"\" 9007199254740993"]`;
  expect(edit(`{${fields}}`, { 'Max size': '2 kib' })).toBe(`{${fields},"max_bytes":2048}`);
});

test('keeps the other fields of sources and metadata', () => {
  expect(
    edit('{"sources":[{"name":"A","x":1},{"name":"B"}],"metadata":{"k":"v"}}', {
      Sources: 'A C',
      'Dead letter subject': 'd',
    }),
  ).toBe('{"sources":[{"name":"A","x":1},{"name":"C"}],"metadata":{"k":"v","broker.dead_letter":"d"}}');
});

test('rejects a duration without a unit', () => {
  expect(() => edit('{}', { 'Max age': '5' })).toThrow('Max age: "5" must be');
});

test('finds the updates that remove data', () => {
  const before = { max_msgs: -1, max_age: 5, max_bytes: 5, num_replicas: 3, sealed: false };
  expect(destructiveChanges(before, { max_msgs: 9n, max_age: 6 })).toEqual(['max_msgs', 'num_replicas']);
});
