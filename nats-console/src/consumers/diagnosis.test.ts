import type { ConsumerInfo } from '@nats-io/jetstream';
import { expect, test } from 'vitest';
import { diagnose } from './diagnosis';

const recent = { consumer_seq: 5, last_active: '2030-01-01T11:59:59Z' };
const old = { consumer_seq: 5, last_active: '2030-01-01T11:50:00Z' };
const silent = { delivered: old, ack_floor: old };

const info = (fields: object) =>
  ({
    created: '2030-01-01T00:00:00Z',
    ts: '2030-01-01T12:00:00Z',
    config: { max_ack_pending: 10 },
    delivered: recent,
    ack_floor: recent,
    num_pending: 500,
    num_ack_pending: 0,
    num_redelivered: 0,
    num_waiting: 0,
    ...fields,
  }) as unknown as ConsumerInfo;

test.each([
  ['paused', 'Paused', { ...silent, paused: true }],
  ['idle', 'nothing', { ...silent, num_pending: 0 }],
  ['idle', 'MQTT client', { ...silent, stream_name: '$MQTT_msgs', config: { deliver_subject: '$MQTT.sub.a' } }],
  [
    'behind',
    'none was acknowledged',
    { ack_floor: old, num_ack_pending: 1, num_redelivered: 1, config: { max_deliver: 100 } },
  ],
  ['stuck', 'No client asks', silent],
  ['stuck', 'subscribes to out', { ...silent, config: { deliver_subject: 'out' } }],
  ['stuck', 'max_ack_pending', { ...silent, num_ack_pending: 10 }],
  ['stuck', 'same keys', { ...silent, num_ack_pending: 1, num_deferred: 10 }],
  ['stuck', 'keeps redelivering', { ack_floor: old, num_ack_pending: 1, num_redelivered: 1 }],
  ['stuck', 'writes no dead letters', { dead_letter_error: 'unchecked' }],
  ['stuck', 'no stream', { num_dead_letters_held: 1, dead_letter_error: 'no stream' }],
])('is %s: %s', (state, words, fields) => {
  expect(diagnose(info(fields))).toMatchObject({ state, sentence: expect.stringContaining(words) });
});

test.each([
  ['between two fetches', {}],
  ['in a burst after a quiet time', { ack_floor: old, num_ack_pending: 10 }],
  ['during long work', { ...silent, num_ack_pending: 1, config: { ack_wait: 3600e9 } }],
])('raises no alarm %s', (_, fields) => {
  expect(diagnose(info(fields)).state).toBe('ok');
});

test('is behind only while a backlog grows', () => {
  const states = [0, 200, 900].map((num_pending) => diagnose(info({}), info({ num_pending })).state);
  expect(states).toEqual(['ok', 'behind', 'ok']);
});
