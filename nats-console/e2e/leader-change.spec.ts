import { randomBytes } from 'node:crypto';
import type { JetStreamManager } from '@nats-io/jetstream';
import { Objm } from '@nats-io/obj';
import type { NatsConnection } from '@nats-io/transport-node';
import { button, test } from './jetstream';
import { expect, unique } from './support';
import { slowLine } from './support/line';

async function changeLeader(nats: NatsConnection, jsm: JetStreamManager, stream: string) {
  const leader = async () => (await jsm.streams.info(stream)).cluster?.leader;
  const former = await leader();
  await nats.request(`$JS.API.STREAM.LEADER.STEPDOWN.${stream}`, '', { timeout: 30_000 });
  await expect(async () => expect([former, undefined]).not.toContain(await leader())).toPass();
}

test('a redrive continues after a leader change', async ({ page, signIn, stream, jsm, fill, connectAs }) => {
  const dead = `${stream}_DEAD`;
  await jsm.streams.add({ name: dead, num_replicas: 3 });
  await fill(['a', 'b', 'c', 'd'], { metadata: { 'broker.dead_letter': dead } });
  await jsm.consumers.add(stream, { durable_name: 'worker', ack_policy: 'explicit', max_ack_pending: 2 });
  const worker = await jsm.jetstream().consumers.get(stream, 'worker');
  for await (const message of await worker.fetch({ max_messages: 4 })) message.term();
  await expect.poll(async () => (await jsm.streams.info(dead)).state.messages).toBe(4);
  await signIn('app', `/dead-letters/${dead}`);
  await page.getByLabel('Select 4').waitFor();
  await page.getByLabel('Select this page').check();
  await button(page, 'Redrive 4 selected').click();
  // The consumer has room for two, so the redrive waits here.
  await expect(page.getByText('is full')).toBeVisible();

  await changeLeader(await connectAs('app'), jsm, dead);

  const received: string[] = [];
  for await (const message of await worker.fetch({ max_messages: 4 })) {
    received.push(message.string());
    message.ack();
  }
  expect(received.toSorted()).toEqual(['a', 'b', 'c', 'd']);
  await expect(page.getByText('is done: 4 redriven')).toBeVisible();
  await expect(page.getByText('No dead letters')).toBeVisible();
  await expect(page.getByRole('alert')).toHaveCount(0);
});

test('an upload continues after a leader change', async ({ page, signIn, jsm, connectAs }) => {
  const bucket = unique('files');
  const store = await new Objm(jsm.jetstream()).create(bucket, { replicas: 3 });
  const buffer = randomBytes(10 << 20);
  const countChunks = async () => (await jsm.streams.info(`OBJ_${bucket}`)).state.messages;
  const nats = await connectAs('app');
  await slowLine(page); // it passes each frame through the test, so the upload outlasts the change
  await signIn('app', `/buckets/objects/${bucket}`);
  await button(page, 'Upload a file').click();
  await page.getByLabel('File', { exact: true }).setInputFiles({ name: 'large', mimeType: 'text/plain', buffer });
  await button(page, 'Upload').click();
  await expect.poll(countChunks, { intervals: [10] }).toBeGreaterThan(0);

  await changeLeader(nats, jsm, `OBJ_${bucket}`);

  await expect(page.getByText('Uploaded large')).toBeVisible({ timeout: 90_000 });
  expect(buffer.equals((await store.getBlob('large')) ?? new Uint8Array())).toBe(true);
  expect(await countChunks()).toBe(81);
  await store.destroy();
});
