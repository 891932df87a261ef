import { expect, test } from 'vitest';
import { isComplete, pathOf, type TraceReport } from './trace';

const first: TraceReport = {
  server: { name: 'a' },
  request: {},
  events: [
    { type: 'in', kind: 0 },
    { type: 'sm', to: 'new' },
    { type: 'eg', kind: 2, name: 'b', hop: '1' },
  ],
};
const second: TraceReport = {
  server: { name: 'b' },
  request: { header: { 'Nats-Trace-Hop': ['1'] } },
  events: [
    { type: 'in', kind: 2 },
    { type: 'js', stream: 'S', error: 'full' },
  ],
};

test('joins reports in any order', () => {
  expect(isComplete([second, first])).toBe(true);
  expect(pathOf([second, first])).toMatchObject({
    title: 'a',
    details: ['mapped to new'],
    next: [{ title: 'b', details: ['by gateway'], next: [{ title: 'Stream S', problem: 'full' }] }],
  });
});

test('shows a server that has not reported', () => {
  expect([isComplete([first]), isComplete([second])]).toEqual([false, false]);
  expect(pathOf([first])?.next).toMatchObject([{ title: 'b', problem: 'It has not reported.' }]);
});
