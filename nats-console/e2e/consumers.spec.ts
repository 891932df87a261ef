import { jetstream } from '@nats-io/jetstream';
import { act, button, fillIn, link, sequences, test } from './jetstream';
import { expect, expectAccessible, hostile } from './support';

test('creates, edits, pauses, resumes, resets and deletes a consumer', async ({ page, signIn, stream, jsm, fill }) => {
  await fill(['a', 'b', 'c'], { metadata: { 'broker.dead_letter': 'failed.{stream}' } });
  await signIn('app', `/streams/${stream}?tab=consumers`);
  await button(page, 'New consumer').click();
  const name = '<b&?#%"';
  await fillIn(page, { Name: name, 'Filter subjects': `${stream}.odd.>`, Description: hostile });
  await button(page, 'Create').click();
  await expect(page.getByText('No client asks for its 2 messages.')).toBeVisible();
  await link(page, 'Configuration').click();
  await fillIn(page, { 'Ack wait': '2m' });
  await act(page, 'Review changes');
  await act(page, 'Pause');
  await expect(page.getByText('Paused, with 2 messages')).toBeVisible();
  expect(await jsm.consumers.info(stream, name)).toMatchObject({ paused: true, config: { ack_wait: 120e9 } });
  await act(page, 'Resume');
  await act(page, 'Reset', { 'Continue at sequence': '3' }, name);
  await expect(page.getByText('No client asks for its 1 message.')).toBeVisible();
  await act(page, 'Delete', {}, name);
  await expect(page.getByText('No consumers yet')).toBeVisible();
});

test('a reader sees why a consumer is stuck, and on which messages', async ({ page, signIn, stream, jsm, fill }) => {
  await fill(['a', hostile, 'c']);
  await jsm.consumers.add(stream, {
    durable_name: 'worker',
    ack_policy: 'explicit',
    max_ack_pending: 2,
    ack_wait: 3600e9,
  });
  const worker = await jsm.jetstream().consumers.get(stream, 'worker');
  await worker.next();
  (await worker.next())?.nak();
  await worker.next();

  await signIn('reader', `/streams/${stream}?tab=consumers`);
  await expect(page.getByRole('row', { name: 'worker' })).toContainText('Stuck');
  await link(page, 'worker').click();
  await expect(page.getByRole('alert')).toContainText('which fills max_ack_pending');
  await expect(page.getByRole('figure', { name: 'Lag over time' })).toContainText('Ack pending 2');
  for (const name of ['Pause', 'Reset', 'Delete']) await expect(button(page, name)).toBeDisabled();
  await link(page, 'Pending').click();
  await expect(sequences(page)).toHaveText(['#1', '#2']);
  await link(page, 'Redelivered').click();
  await expect(sequences(page)).toHaveText(['#2']);
  await link(page, 'Message 2').click();
  await expect(page.getByRole('dialog')).toContainText(hostile);
  await expect(button(page, 'Delete message')).toBeDisabled();
});

test('lists the consumers of all streams by lag, finds their clients, and resets one to a time', async ({
  page,
  signIn,
  stream,
  jsm,
  fill,
  connectAs,
}) => {
  await fill(['a', 'b', 'c']);
  await jsm.streams.add({ name: `${stream}_empty` });
  await jsm.consumers.add(`${stream}_empty`, { durable_name: 'idle', ack_policy: 'explicit' });
  await jsm.consumers.add(stream, { durable_name: 'late', ack_policy: 'explicit' });
  const worker = await connectAs('app', { name: 'the worker' });
  await (await jetstream(worker).consumers.get(`${stream}_empty`, 'idle')).consume({ callback: () => {} });
  (await connectAs('app', { name: 'an observer' })).subscribe('_INBOX.>');
  const names = page.locator('tbody td:first-child');

  await signIn('app', `/consumers?search=${stream}`);
  await expect(names).toHaveText(['late', 'idle']);
  await expect(page.getByRole('row', { name: /^idle/ })).toContainText('Idle');
  await expectAccessible(page);
  await button(page, 'Lag').click();
  await expect(names).toHaveText(['idle', 'late']);

  await link(page, 'idle').click();
  await link(page, 'Clients').click();
  await expect(names).toHaveText(['the worker']);
  await expectAccessible(page);

  await page.goto(`#/streams/${stream}/consumers/late`);
  await act(page, 'Reset', { 'Or at time': '2200-01-01' }, 'late');
  await expect(page.getByText('late continues at message 4')).toBeVisible();
  await act(page, 'Reset', { 'Or at time': '1d' }, 'late');
  await expect(page.getByText('late continues at message 1')).toBeVisible();
  expect((await jsm.consumers.info(stream, 'late')).num_pending).toBe(3);
});

test('a reset delivers the messages that have used up max_deliver', async ({ page, signIn, stream, jsm, fill }) => {
  await fill([], { retention: 'interest' });
  await jsm.consumers.add(stream, { durable_name: 'worker', ack_policy: 'explicit', max_deliver: 1, ack_wait: 1e8 });
  const worker = await jsm.jetstream().consumers.get(stream, 'worker');
  for (let i = 0; i < 3; i++) await jsm.jetstream().publish(`${stream}.job`);
  await worker.next();
  await worker.next();
  await (await worker.next())?.ackAck();
  await worker.next({ expires: 1000 });
  await expect.poll(async () => (await worker.info()).num_ack_pending).toBe(0);
  await signIn('app', `/streams/${stream}/consumers/worker`);

  await act(page, 'Reset', {}, 'worker');

  await expect(page.getByText('worker continues at message 1.')).toBeVisible();
  expect([(await worker.next())?.seq, (await worker.next())?.seq]).toEqual([1, 2]);
});

test('a reset that cannot reach such messages skips them only if told to', async ({
  page,
  signIn,
  stream,
  jsm,
  fill,
}) => {
  await fill([]);
  await jsm.consumers.add(stream, {
    durable_name: 'worker',
    ack_policy: 'explicit',
    deliver_policy: 'new',
    max_deliver: 1,
    ack_wait: 1e8,
  });
  const worker = await jsm.jetstream().consumers.get(stream, 'worker');
  await jsm.jetstream().publish(`${stream}.job`);
  await worker.next();
  await worker.next({ expires: 1000 });
  await expect.poll(async () => (await worker.info()).num_ack_pending).toBe(0);
  await signIn('app', `/streams/${stream}/consumers/worker`);

  await act(page, 'Reset', {}, 'worker');
  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('Message 1 has no deliveries left');
  await page.getByLabel('skip the messages').check();
  await page.locator('dialog [type=submit]').click();

  await expect(page.getByText('worker continues at message 2.')).toBeVisible();
});

test('refuses a reset beyond the end of the stream', async ({ page, signIn, stream, jsm, fill }) => {
  await fill(['a', 'b']);
  await jsm.consumers.add(stream, { durable_name: 'worker', ack_policy: 'explicit' });
  await signIn('app', `/streams/${stream}/consumers/worker`);

  await act(page, 'Reset', { 'Continue at sequence': '1000' }, 'worker');

  await expect(page.getByRole('dialog').getByRole('alert')).toContainText('Enter at most 3');
  expect((await jsm.consumers.info(stream, 'worker')).num_pending).toBe(2);
});

test('says that a backoff overrules the ack wait', async ({ page, signIn, stream, jsm, fill }) => {
  await fill([]);
  await jsm.consumers.add(stream, { durable_name: 'worker', ack_policy: 'explicit', backoff: [1e9, 5e9] });
  await signIn('app', `/streams/${stream}/consumers/worker?tab=config`);

  await fillIn(page, { 'Ack wait': '2m' });
  await act(page, 'Review changes');

  await expect(page.getByRole('dialog').getByRole('alert')).toContainText(/Nothing was changed.*ack_wait is 1s/);
});

test('does not claim to have created a consumer that exists', async ({ page, signIn, stream, jsm, fill }) => {
  await fill([]);
  await jsm.consumers.add(stream, { durable_name: 'worker', ack_policy: 'explicit' });
  await signIn('app', `/streams/${stream}?tab=consumers`);

  await button(page, 'New consumer').click();
  await fillIn(page, { Name: 'worker' });
  await button(page, 'Create').click();

  await expect(page.getByRole('alert')).toContainText('worker exists already');
});

test('names the ack limit that a client has reached', async ({ page, signIn, stream, jsm, fill }) => {
  await fill(['a', 'b']);
  await jsm.consumers.add(stream, {
    durable_name: 'worker',
    ack_policy: 'explicit',
    max_ack_pending: 1,
    ack_wait: 3600e9,
  });
  await (await jsm.jetstream().consumers.get(stream, 'worker')).consume({ callback: () => {} });

  await signIn('app', `/streams/${stream}?tab=consumers`);

  await expect(page.getByRole('row', { name: 'worker' })).toContainText(/At ack limit.*max_ack_pending/);
});
