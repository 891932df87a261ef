import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import { headers } from '@nats-io/transport-node';
import type { Locator, Page } from '@playwright/test';
import { act, button, fillIn, test } from './jetstream';
import { expect, unique } from './support';

/** A person's double click, between whose clicks a request can end. */
async function clickTwice(page: Page, target: Locator, between: () => Promise<unknown>) {
  await target.click();
  await between();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
}

/** Two clicks before the page's next task, as on a busy computer. */
const clickTwiceAtOnce = (target: Locator) =>
  target.evaluate(async (element: HTMLElement) => {
    element.click();
    for (let i = 0; i < 50; i++) await Promise.resolve();
    element.click();
  });

test('sends one message for a double click', async ({ page, signIn, connectAs }) => {
  const subject = unique('once');
  const nats = await connectAs('app');
  const received: string[] = [];
  nats.subscribe(subject, { callback: (_error, message) => void received.push(message.string()) });
  await nats.flush();
  await signIn('app', `/publish?subject=${subject}`);
  const send = button(page, 'Send');
  const isSent = async (payload: string) => {
    await expect.poll(() => received).toContain(payload);
    await expect(send).toBeEnabled();
  };

  await fillIn(page, { Payload: 'slow' });
  await clickTwice(page, send, () => isSent('slow'));
  await expect(send).toBeEnabled();
  await fillIn(page, { Payload: 'fast' });
  await clickTwiceAtOnce(send);
  await isSent('fast');
  await fillIn(page, { Payload: 'done' });
  await send.click();

  await isSent('done');
  expect(received).toEqual(['slow', 'fast', 'done']);
});

test('kicks once for a double click', async ({ page, signIn, connectAs }) => {
  const name = unique('victim');
  const victim = await connectAs('app', { name, reconnect: false });
  let kicks = 0;
  page.on('websocket', (socket) =>
    socket.on('framesent', ({ payload }) => {
      kicks += payload.toString().split('.KICK ').length - 1;
    }),
  );
  await signIn('admin', `/connections?search=${name}`);
  await button(page, name).click();
  await button(page, 'Kick').click();

  await clickTwiceAtOnce(page.locator('dialog [type=submit]'));

  await victim.closed();
  await expect(page.getByRole('dialog', { name })).toContainText('Kicked');
  expect(kicks).toBe(1);
});

test('accepts a name as it is displayed', async ({ page, signIn, jsm }) => {
  const bucket = unique('files');
  const store = await new Objm(jsm.jetstream()).create(bucket);
  const typed = { 'cafe\u0301': 'caf\u00e9', 'a  b ': 'a b', 'c\u00a0d\u200b': 'c d' };
  for (const name of Object.keys(typed)) {
    const subject = `$O.${bucket}.M.${Buffer.from(name).toString('base64')}`;
    await jsm.jetstream().publish(subject, JSON.stringify({ name, bucket, nuid: 'A', size: 0, chunks: 0 }));
  }
  await signIn('app', `/buckets/objects/${bucket}`);

  for (const [name, text] of Object.entries(typed)) {
    await page.locator(`[aria-label="Delete ${name}"]`).click();
    await page.getByLabel('to confirm').fill(text.toUpperCase());
    await expect(button(page, 'Delete')).toBeDisabled();
    await page.getByLabel('to confirm').fill(text);
    await button(page, 'Delete').click();
    await expect(page.getByRole('dialog')).toHaveCount(0);
  }

  await expect(page.getByRole('cell', { name: 'deleted' })).toHaveCount(3);
  await store.destroy();
});

test('explains an invalid key, and a value that is too large', async ({ page, signIn, jsm }) => {
  const bucket = unique('keys');
  const kv = await new Kvm(jsm.jetstream()).create(bucket, { maxValueSize: 100 });
  await signIn('app', `/buckets/kv/${bucket}`);

  for (const key of ['.a', 'a..b', 'a b']) {
    await act(page, 'New key', { Key: key });
    await expect(page.getByRole('alert')).toContainText(`“${key}” is not a valid key`);
    await button(page, 'Cancel').click();
  }
  await act(page, 'New key', { Key: 'a', Value: 'x'.repeat(200) });

  await expect(page.getByRole('alert')).toContainText('too large for this stream or bucket');
  await kv.destroy();
});

test('explains an invalid header name, and a payload that is too large', async ({ page, signIn, ownServer }) => {
  const server = await ownServer('max_payload: 2000, authorization { user: app, password: app, timeout: 60 }');
  await signIn('app', '/publish?subject=a', server);

  await fillIn(page, { Headers: 'My Name: a' });
  await button(page, 'Send').click();
  await expect(page.getByRole('alert')).toContainText('“My Name” is not a header name');

  await fillIn(page, { Headers: '', Payload: 'x'.repeat(2001) });
  await button(page, 'Send').click();
  await expect(page.getByRole('alert')).toContainText('must fit into the server’s 2,000 bytes');
});

test('tells a responder’s status 503 from the absence of responders', async ({ page, signIn, connectAs }) => {
  const subject = unique('busy');
  const nats = await connectAs('app');
  nats.subscribe(subject, {
    callback: (_error, message) => void message.respond('', { headers: headers(503, 'Overloaded') }),
  });
  await nats.flush();
  await signIn('app', `/publish?mode=request&subject=${subject}`);

  await button(page, 'Send').click();

  await expect(page.getByRole('region', { name: 'Result' })).toContainText(
    /The responder has received the request.*Status: 503 Overloaded/,
  );
});
