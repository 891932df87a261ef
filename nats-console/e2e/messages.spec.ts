import { readFile } from 'node:fs/promises';
import { headers } from '@nats-io/transport-node';
import { act, button, fillIn, link, sequences, test } from './jetstream';
import { expect, expectAccessible } from './support';

test('searches payloads and headers, exports the matches, and resends one', async ({
  page,
  signIn,
  stream,
  jsm,
  fill,
}) => {
  await fill(['hay', '=NEEDLE()', `${'x'.repeat(1000)}needle`], { allow_rollup_hdrs: true });
  const note = headers();
  note.set('Note', 'needle');
  await jsm.jetstream().publish(`${stream}.noted`, Uint8Array.of(0xff), { headers: note, msgID: 'once' });
  await signIn('app', `/streams/${stream}?tab=search`);
  await fillIn(page, { 'Text in payload or headers': 'Needle' });
  await button(page, 'Search').click();
  await expect(page.getByText('Found 3 messages. The search is complete.')).toBeVisible();
  await expect(sequences(page)).toHaveText(['#2', '#3', '#4']);
  await expectAccessible(page);

  const [saved] = await Promise.all([page.waitForEvent('download'), act(page, 'Export')]);
  expect(await readFile(await saved.path(), 'utf8')).toMatch(
    /"text","'=NEEDLE\(\)"\r\n.*x{1000}needle.*"base64","\/w=="\r\n$/s,
  );

  await link(page, 'Message 4').click();
  await act(page, 'Resend');
  await expect(page.getByText('Stored as message 5')).toBeVisible();
  const copy = await jsm.streams.getMessage(stream, { seq: 5 });
  expect([copy?.subject, [...(copy?.data ?? [])], copy?.header.keys()]).toEqual([`${stream}.noted`, [0xff], ['Note']]);
});

test('shows the progress of a search, and cancels it', async ({ page, signIn, stream, fill }) => {
  await fill(Array(20).fill('needle'));
  const held: (() => void)[] = [];
  let isHolding = true;
  await page.routeWebSocket(/\/ws$/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((frame) => {
      if (isHolding && frame.includes('{"seq":4,')) held.push(() => server.send(frame));
      else server.send(frame);
    });
  });
  await signIn('reader', `/streams/${stream}?tab=search`);
  await fillIn(page, { 'Subject filter': `${stream}.>` });
  // From here on no timeout is set, so the request that is held cannot time out.
  await page.evaluate(() => Object.assign(window, { setTimeout: () => 0 }));
  await button(page, 'Search').click();
  await expect.poll(() => held.length).toBe(1);
  await expect(page.getByText('Found 3 messages. Searching, with 17 sequences to go.')).toBeVisible();
  await button(page, 'Cancel the search').click();
  isHolding = false;
  for (const send of held) send();

  await expect(page.getByText('The search was cancelled')).toBeVisible();
  await expect(link(page, 'Message 5')).toHaveCount(0);
});
