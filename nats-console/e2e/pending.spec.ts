import type { ConsumerConfig, JetStreamManager } from '@nats-io/jetstream';
import { act, button, sequences, test } from './jetstream';
import { expect, expectAccessible } from './support';

/** A consumer that has delivered two messages, and waits an hour for their acks. */
async function busyConsumer(jsm: JetStreamManager, stream: string, name: string, config?: Partial<ConsumerConfig>) {
  await jsm.consumers.add(stream, { durable_name: name, ack_policy: 'explicit', ack_wait: 3600e9, ...config });
  const consumer = await jsm.jetstream().consumers.get(stream, name);
  return { consumer, first: await consumer.next(), second: await consumer.next() };
}

test('retries and skips a message for one consumer only', async ({ page, signIn, stream, jsm, fill }) => {
  await jsm.streams.add({ name: `${stream}_DEAD` });
  await fill(['a', 'b'], { metadata: { 'broker.dead_letter': `${stream}_DEAD` } });
  const { consumer, first } = await busyConsumer(jsm, stream, 'worker');
  await busyConsumer(jsm, stream, 'other');
  first?.nak(3_600_000);
  await signIn('app', `/streams/${stream}/consumers/worker?tab=pending`);
  await expect(page.getByText('Delayed by nak')).toBeVisible();
  await expectAccessible(page);

  await act(page, 'Retry message 1');
  expect((await consumer.next())?.info).toMatchObject({ streamSequence: 1, deliveryCount: 2 });
  await act(page, 'Skip message 2');

  await expect(sequences(page)).toHaveText(['#1']);
  expect((await jsm.consumers.info(stream, 'other')).num_ack_pending).toBe(2);
  expect((await jsm.streams.info(stream)).state.messages).toBe(2);
  expect((await jsm.streams.info(`${stream}_DEAD`)).state.messages).toBe(0);
});

test('says that a skip deletes the job of a work queue', async ({ page, signIn, stream, jsm, fill }) => {
  await fill(['a', 'b'], { retention: 'workqueue' });
  const { first } = await busyConsumer(jsm, stream, 'worker', { max_deliver: 1 });
  first?.nak();
  await signIn('app', `/streams/${stream}/consumers/worker?tab=pending`);
  await expect(page.getByText('No deliveries left', { exact: true })).toBeVisible();
  for (const seq of [1, 2]) await expect(button(page, `Retry message ${seq}`)).toBeDisabled();

  await button(page, 'Skip message 1').click();
  await expect(page.getByRole('dialog')).toContainText('This deletes the message, because its stream is a work queue');
  await button(page, 'Cancel').click();
  await act(page, 'Skip message 1', {}, 'worker');

  await expect(sequences(page)).toHaveText(['#2']);
  await expect.poll(async () => (await jsm.streams.info(stream)).state.messages).toBe(1);
});

test('retries and skips a redriven job that its work queue no longer has', async ({
  page,
  signIn,
  stream,
  jsm,
  fill,
  connectAs,
}) => {
  const dead = `${stream}_DEAD`;
  const countDeadLetters = async () => (await jsm.streams.info(dead)).state.messages;
  await jsm.streams.add({ name: dead });
  await fill(['a', 'b'], { retention: 'workqueue', metadata: { 'broker.dead_letter': dead } });
  const { consumer, first, second } = await busyConsumer(jsm, stream, 'worker');
  await second?.ackAck();
  first?.term();
  await expect.poll(async () => (await jsm.streams.info(stream)).state.messages).toBe(0);
  await (await connectAs('app')).request(`$BROKER.API.REDRIVE.START.${dead}`, '', { timeout: 30_000 });
  await consumer.next();
  await signIn('app', `/streams/${stream}/consumers/worker?tab=pending`);

  await act(page, 'Retry message 1');
  expect((await consumer.next())?.info).toMatchObject({ streamSequence: 1, deliveryCount: 2 });
  await act(page, 'Skip message 1', {}, 'worker');

  await expect(page.getByText('No pending messages')).toBeVisible();
  await expect.poll(countDeadLetters).toBe(0);
});

test('does not claim to retry a message that was acknowledged meanwhile', async ({
  page,
  signIn,
  stream,
  jsm,
  fill,
}) => {
  await fill(['a', 'b']);
  const { first } = await busyConsumer(jsm, stream, 'worker');
  await signIn('app', `/streams/${stream}/consumers/worker?tab=pending`);
  await button(page, 'Retry message 1').click();

  await first?.ackAck();
  await button(page, 'Retry').click();

  await expect(page.getByRole('dialog')).toContainText('Message 1 is no longer pending');
});

test('offers no skip to a reader, nor where it would include earlier messages', async ({
  page,
  signIn,
  stream,
  jsm,
  fill,
}) => {
  await fill(['a', 'b']);
  await busyConsumer(jsm, stream, 'single');
  await busyConsumer(jsm, stream, 'cumulative', { ack_policy: 'all' });

  for (const [user, consumer] of [
    ['reader', 'single'],
    ['app', 'cumulative'],
  ] as const) {
    await signIn(user, `/streams/${stream}/consumers/${consumer}?tab=pending`);
    await expect(button(page, 'Skip message 2')).toBeDisabled();
  }
});
