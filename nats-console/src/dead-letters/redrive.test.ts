import { expect, test, vi } from 'vitest';
import { type RedriveCall, redriveSequences } from './redrive';

test('starts no further range after a cancel', async () => {
  const call = vi.fn<RedriveCall>(async () => ({ state: 'done', redriven: 1, skipped: 1, remaining: 0 }));
  const report = vi.fn();
  await redriveSequences(call, [12, 10, 9], () => call.mock.calls.length > 0, report);
  expect(call.mock.calls).toEqual([['START', { from: 9, to: 10 }]]);
  expect(report).toHaveBeenLastCalledWith({ state: 'cancelled', redriven: 1, repeated: 0, skipped: 1, remaining: 1 });
});
