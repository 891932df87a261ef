import type { ConsumerInfo, StreamInfo } from '@nats-io/jetstream';
import { expect, test } from 'vitest';
import { DEAD_LETTER_KEY, deadLetterStreams } from './discovery';

const stream = (config: object) => ({ config }) as StreamInfo;

test.each([
  ['dead.{stream}.{consumer}', 'dead.>', 1, 1],
  ['dead.{stream}.{consumer}', '*.S.other', 1, 0],
  ['dead.{stream}.{consumer}', 'dead.T.*', 0, 0],
  ['dead.{stream}-{consumer}', 'dead.S-c', 1, 1],
  ['dead.{stream}-{consumer}', 'dead.T-c', 0, 0],
  ['dead', 'dead.>', 0, 0],
  ['none', 'none', 0, 0],
])('matches %s against %s', (template, subject, byDefault, byConsumer) => {
  const metadata: Record<string, string> = { [DEAD_LETTER_KEY]: template };
  const target = stream({ name: 'DEAD', subjects: [subject] });
  const consumer = { stream_name: 'S', name: 'c', config: { metadata } } as ConsumerInfo;
  expect(deadLetterStreams([stream({ name: 'S', metadata }), target], [])).toHaveLength(byDefault);
  expect(deadLetterStreams([target], [consumer])).toHaveLength(byConsumer);
});
