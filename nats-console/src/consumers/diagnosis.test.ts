import type { ConsumerInfo } from '@nats-io/jetstream';
import { expect, test } from 'vitest';
import type { Finding } from '../overview/findings';
import { diagnose, diagnoseAll } from './diagnosis';

const info = { name: 'C', config: {}, num_pending: 0, num_ack_pending: 0, cluster: { leader: 'a' } } as ConsumerInfo;
const failing = { consumer: 'C', kind: 'consumer_failing', severity: 'problem', cause: 'All failed.' } as Finding;
const stateOf = (findings: Finding[], checked: string[], silenced: Finding[] = []) =>
  diagnose(info, { report: { findings, checked, silenced }, error: null }).state;

test('a consumer without a backlog is failing if its server says so', () => {
  expect(stateOf([failing], ['a'])).toBe('failing');
  expect(stateOf([{ ...failing, consumer: 'other' }], ['a'])).toBe('idle');
});

test('the state is unknown until its leader has reported', () => {
  expect(stateOf([], ['b'])).toBe('unknown');
  expect(stateOf([{ severity: 'unchecked', server: 'a' } as Finding], ['a'])).toBe('unknown');
  expect(diagnose(info, { error: new Error('timeout') }).state).toBe('unknown');
});

test('a consumer that misses messages is not working, unless that is silenced', () => {
  const missed = { ...failing, kind: 'consumer_missed' };

  expect(stateOf([missed], ['a'])).toBe('losing');
  expect(stateOf([], ['a'], [missed])).toBe('silenced');
});

test('a consumer has the state of its worst partition, and not that of a namesake', () => {
  const findings = [{ ...failing, stream: 'S-1', partitioned_stream: 'S', partitions: [1, 2] }];
  const live = { report: { findings, checked: ['a'], silenced: [] }, error: null };
  const stateIn = (...streams: string[]) =>
    diagnoseAll(
      streams.map((stream_name) => ({ ...info, stream_name })),
      live,
    )?.state;

  expect(stateIn('S-0', 'S-2')).toBe('failing');
  expect(stateIn('OTHER')).toBe('idle');
});
