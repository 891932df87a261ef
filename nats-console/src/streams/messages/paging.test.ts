import { expect, test, vi } from 'vitest';
import { firstMessages, lastMessages, readingAhead } from './paging';

const range = (from: number, length: number, step = 1) => Array.from({ length }, (_, i) => ({ seq: from + i * step }));
const streamOf = (all: { seq: number }[]) => vi.fn(async (from: number) => all.find(({ seq }) => seq >= from));

test('pages every stream of nine sequences in both directions', async () => {
  for (let bits = 0; bits < 512; bits++) {
    const all = range(1, 9).filter((_, index) => bits & (1 << index));
    const inside = all.filter(({ seq }) => seq >= 2 && seq <= 8);
    for (const count of [1, 2, 3]) {
      expect(await lastMessages(streamOf(all), 2, 8, count)).toEqual(inside.slice(-count));
      expect(await firstMessages(readingAhead(streamOf(all), 8), 2, 8, count)).toEqual(inside.slice(0, count));
    }
  }
}, 60_000);

test.each([
  ['no gaps', range(1e9 - 999, 1000), 25],
  ['one large gap', [...range(1, 1000), ...range(1e9, 1)], 80],
  ['rare matches', range(1, 1000, 1e6), 80],
])('goes backwards over %s with few requests', async (_, all, requests) => {
  const next = streamOf(all);
  expect(await lastMessages(next, 1, 1e9, 25)).toEqual(all.slice(-25));
  expect(next.mock.calls.length).toBeLessThanOrEqual(requests);
});
