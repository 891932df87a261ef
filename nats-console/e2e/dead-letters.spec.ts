import { act, button, link, sequences, test } from './jetstream';
import { expect, expectAccessible, hostile } from './support';

test.beforeEach(async ({ stream, jsm, fill }) => {
  const dead = `${stream}_DEAD`;
  await fill(['a', 'b', 'c', 'd']);
  await jsm.streams.add({ name: dead });
  await jsm.consumers.add(stream, {
    durable_name: 'worker',
    ack_policy: 'explicit',
    max_ack_pending: 2,
    metadata: { 'broker.dead_letter': dead },
  });
  const worker = await jsm.jetstream().consumers.get(stream, 'worker');
  for await (const message of await worker.fetch({ max_messages: 4 })) message.term(hostile);
  await expect.poll(async () => (await worker.info()).num_ack_pending).toBe(0);
});

test('redrives some dead letters, cancels, and redrives the rest', async ({ page, signIn, stream, jsm }) => {
  await signIn('app', `/dead-letters/${stream}_DEAD`);
  await page.getByLabel('Select 1').check();
  await page.getByLabel('Select 3').check();
  await button(page, 'Redrive 2 selected').click();
  await expect(page.getByText('is done: 2 redriven')).toBeVisible();
  await expect(page.getByText('their messages are acknowledged: 2')).toBeVisible();

  // The consumer is at max_ack_pending now, so this redrive waits at the second dead letter until it is cancelled.
  await act(page, 'Redrive all');
  await expect(page.getByText(`consumer worker of stream ${stream} is full`)).toBeVisible();
  await button(page, 'Cancel the redrive').click();
  await expect(
    page.getByText('cancelled: 0 redriven, 1 already with their consumers, 0 skipped, 3 remaining'),
  ).toBeVisible();

  const worker = await jsm.jetstream().consumers.get(stream, 'worker');
  async function handleTwo() {
    for await (const message of await worker.fetch({ max_messages: 2 })) message.ack();
  }
  await handleTwo();
  await expect(sequences(page)).toHaveText(['#4', '#2']);

  await act(page, 'Redrive all');
  await handleTwo();
  await expect(page.getByText('No dead letters')).toBeVisible();
});

test('a reader finds dead letters with their cause and origin', async ({ page, signIn, stream }) => {
  await signIn('reader', '/dead-letters');
  await link(page, `${stream}_DEAD`).click();
  await expect(page.getByRole('row', { name: `Terminated: ${hostile} ${stream} / worker` })).toHaveCount(4);
  await page.getByLabel('Select this page').check();
  for (const name of ['Redrive all', 'Redrive 4 selected']) await expect(button(page, name)).toBeDisabled();
  await link(page, 'Message 1').click();
  await link(page, `#1 on ${stream}.odd.1`).click();
  await expect(page.getByRole('dialog').locator('pre')).toHaveText(['a']);
});

test('redrives no dead letter that the filter hides', async ({ page, signIn, stream, jsm }) => {
  await jsm.streams.update(`${stream}_DEAD`, { subjects: [`${stream}_DEAD`, `${stream}_OTHER`] });
  await jsm.jetstream().publish(`${stream}_OTHER`);
  await signIn('app', `/dead-letters/${stream}_DEAD`);
  await page.getByLabel('Select 1').check();
  await page.getByRole('searchbox').fill(`${stream}_OTHER`);
  await expect(sequences(page)).toHaveText(['#5']);

  await page.getByLabel('Select 5').check();
  await page.getByRole('button', { name: /selected$/ }).click();

  await expect(page.getByText('is done: 0 redriven, 1 skipped')).toBeVisible();
});

test('does not count a dead letter as redriven twice', async ({ page, signIn, stream, jsm }) => {
  await jsm.consumers.update(stream, 'worker', { max_ack_pending: 10 });
  await signIn('app', `/dead-letters/${stream}_DEAD`);
  await act(page, 'Redrive all');
  await expect(page.getByText('is done: 4 redriven')).toBeVisible();

  await act(page, 'Redrive all');

  await expect(page.getByText('is done: 0 redriven, 4 already with their consumers')).toBeVisible();
});

test('warns before deleting a stream that receives dead letters', async ({ page, signIn, stream }) => {
  await signIn('app', `/streams/${stream}_DEAD`);

  await button(page, 'Delete').click();

  await expect(page.getByRole('dialog')).toContainText('This stream receives dead letters');
});

test('offers a redrive in place of a resend, wherever a dead letter is opened', async ({
  page,
  signIn,
  stream,
  jsm,
}) => {
  await signIn('app', `/streams/${stream}_DEAD?tab=messages&message=2`);
  await expect(button(page, 'Delete message')).toBeVisible();
  await expect(button(page, 'Resend')).toHaveCount(0);
  await link(page, 'Open it in Dead letters to redrive it').click();

  await button(page, 'Redrive').click();

  await expect(page.getByText('is done: 1 redriven')).toBeVisible();
  await expect(page.getByRole('dialog')).toHaveCount(0);
  expect((await (await jsm.jetstream().consumers.get(stream, 'worker')).next())?.string()).toBe('b');
  expect((await jsm.streams.info(`${stream}_DEAD`)).state.last_seq).toBe(4);
});

test('says that the list is out of date, and leaves its rows in place', async ({ page, signIn, stream, jsm }) => {
  await signIn('app', `/dead-letters/${stream}_DEAD`);
  await expect(sequences(page)).toHaveCount(4);

  await jsm.jetstream().publish(`${stream}.late`);
  (await (await jsm.jetstream().consumers.get(stream, 'worker')).next())?.term();

  await expect(page.getByText('1 dead letter arrived after the list was loaded')).toBeVisible();
  await expect(sequences(page)).toHaveCount(4);
  await expectAccessible(page);
  await button(page, 'Refresh the list').click();
  await expect(sequences(page)).toHaveCount(5);
  await expect(button(page, 'Refresh the list')).toHaveCount(0);
  await jsm.streams.deleteMessage(`${stream}_DEAD`, 2);
  await expect(page.getByText('Dead letters were removed after the list was loaded')).toBeVisible();
});
