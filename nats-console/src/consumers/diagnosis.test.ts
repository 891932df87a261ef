import type { ConsumerInfo } from '@nats-io/jetstream';
import { expect, test } from 'vitest';
import type { Finding } from '../overview/findings';
import { diagnose } from './diagnosis';

const info = { name: 'C', num_pending: 0, num_ack_pending: 0, cluster: { leader: 'a' } } as ConsumerInfo;
const failing = { consumer: 'C', kind: 'consumer_failing', severity: 'problem', cause: 'All failed.' } as Finding;
const stateOf = (findings: Finding[], checked: string[]) =>
  diagnose(info, { report: { findings, checked }, error: null }).state;

test('a consumer without a backlog is failing if its server says so', () => {
  expect(stateOf([failing], ['a'])).toBe('failing');
  expect(stateOf([{ ...failing, consumer: 'other' }], ['a'])).toBe('idle');
});

test('the state is unknown until its leader has reported', () => {
  expect(stateOf([], ['b'])).toBe('unknown');
  expect(stateOf([{ severity: 'unchecked', server: 'a' } as Finding], ['a'])).toBe('unknown');
  expect(diagnose(info, { error: new Error('timeout') }).state).toBe('unknown');
});
