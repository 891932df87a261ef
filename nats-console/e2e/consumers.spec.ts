import { act, button, fillIn, link, sequences, test } from './jetstream';
import { expect, hostile } from './support';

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
  await expect(page.getByRole('alert')).toContainText('max_ack_pending allows no more');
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
