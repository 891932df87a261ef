import { randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import type { Page } from '@playwright/test';
import { act } from './jetstream';
import { expect, expectAccessible, hostile, test, unique } from './support';

const PATIENT = { timeout: 30_000 };

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

async function confirm(page: Page, name: string, verb: string) {
  await expect(button(page, verb)).toBeDisabled();
  await page.getByLabel(`Type ${name} to confirm`).fill(name);
  await button(page, verb).click();
}

test('creates a bucket, edits a key with a revision check, and deletes both', async ({ page, signIn, connectAs }) => {
  const name = unique('flags');
  await signIn('app', '/buckets');
  await button(page, 'New bucket').click();
  await page.getByLabel('Name').fill(name);
  await button(page, 'Create').click();
  await button(page, 'New key').click();
  await page.getByLabel('Key', { exact: true }).fill('colour');
  await page.getByLabel('Value').fill('red');
  await button(page, 'Create').click();
  await button(page, 'colour').click();
  const kv = await new Kvm(jetstream(await connectAs('app'), PATIENT)).open(name);

  await button(page, 'Edit').click();
  await kv.put('colour', 'green');
  await expect(page.getByRole('table', { name: 'History' })).toContainText('green');
  await button(page, 'Save').click();
  await expect(page.getByRole('alert')).toContainText('Someone has changed colour since revision 1');
  await button(page, 'Cancel').click();
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('blue');
  await button(page, 'Save').click();
  await expect(page.getByRole('table', { name: 'History' })).toContainText(/#3blue.*#2green.*#1red/);

  await button(page, 'Delete key').click();
  await confirm(page, 'colour', 'Delete');
  await expect(page.getByText('The key was deleted.')).toBeVisible();
  expect((await kv.get('colour'))?.operation).toBe('DEL');
  await page.keyboard.press('Escape');
  await button(page, 'Delete bucket').click();
  await confirm(page, name, 'Delete');
  await expect(page).toHaveURL(/#\/buckets$/);
  await expect(kv.status()).rejects.toThrow('stream not found');
});

test('lets a reader page, search and watch keys, but not change them', async ({ page, signIn, connectAs }) => {
  const name = unique('users');
  const kv = await new Kvm(jetstream(await connectAs('app'), PATIENT)).create(name, { replicas: 3 });
  await Promise.all(Array.from({ length: 30 }, (_, i) => kv.put(`user.${10 + i}`, hostile)));
  await signIn('reader', `/buckets/kv/${name}?page=2`);
  await expect(page.getByRole('cell', { name: hostile })).toHaveCount(5);
  await page.getByRole('searchbox').fill('*.17');
  await expect(page.getByRole('cell', { name: hostile })).toHaveCount(1);
  await expect(button(page, 'New key')).toBeDisabled();
  await expect(button(page, 'Delete bucket')).toBeDisabled();

  await page.getByRole('link', { name: 'Watch' }).click();
  await expect(page.getByText('Watching')).toBeVisible();
  await kv.put('late', 'news');
  await button(page, 'late').click();
  await expect(button(page, 'Edit')).toBeDisabled();
  await kv.destroy();
});

test('uploads, replaces, downloads and deletes an object', async ({ page, signIn, connectAs }) => {
  const name = unique('files');
  const store = await new Objm(jetstream(await connectAs('app'), PATIENT)).create(name, { replicas: 3 });
  await store.putBlob({ name: hostile }, randomBytes(3));
  const content = randomBytes(4_500_000);
  await signIn('app', `/buckets/objects/${name}`);
  await button(page, 'Upload a file').click();
  await page
    .getByLabel('File', { exact: true })
    .setInputFiles({ name: hostile, mimeType: 'text/html', buffer: content });
  await button(page, 'Upload').click();
  await confirm(page, hostile, 'Replace');
  await expect(page.getByRole('table')).toContainText('4.29 MiB');

  await signIn('reader', `/buckets/objects/${name}`);
  const [saved] = await Promise.all([page.waitForEvent('download'), button(page, `Download ${hostile}`).click()]);
  expect(content.equals(await readFile(await saved.path()))).toBe(true);
  await expect(button(page, 'Upload a file')).toBeDisabled();
  await expect(button(page, `Delete ${hostile}`)).toBeDisabled();

  await signIn('app', `/buckets/objects/${name}`);
  await button(page, `Delete ${hostile}`).click();
  await confirm(page, hostile, 'Delete');
  await expect(page.getByRole('table')).toContainText('deleted');
  await store.destroy();
});

test('deletes no other objects for a forged description', async ({ page, signIn, connectAs }) => {
  const name = unique('forged');
  const js = jetstream(await connectAs('app'), PATIENT);
  const store = await new Objm(js).create(name);
  await store.putBlob({ name: 'kept' }, randomBytes(3));
  await js.publish(
    `$O.${name}.M.${btoa('bad')}`,
    JSON.stringify({ name: 'bad', nuid: '>', options: { link: { bucket: '\ud800' } } }),
  );
  await signIn('app', `/buckets/objects/${name}`);
  await button(page, 'Delete bad').click();
  await confirm(page, 'bad', 'Delete');

  await expect(page.getByRole('alert')).toContainText('refers to other objects');
  expect(await store.getBlob('kept')).toHaveLength(3);
  await store.destroy();
});

test('stops a cancelled upload, and removes only abandoned chunks', async ({ page, signIn, connectAs }) => {
  const name = unique('files');
  const jsm = await jetstreamManager(await connectAs('app'), PATIENT);
  const store = await new Objm(jsm.jetstream()).create(name);
  await store.putBlob({ name: 'kept' }, randomBytes(3));
  const state = async () => (await jsm.streams.info(`OBJ_${name}`)).state;
  await signIn('app', `/buckets/objects/${name}`);
  // A disk that delivers the second half of the file only when the dialog has closed.
  await page.evaluate(() => {
    File.prototype.slice = function (start = 0, end) {
      const piece = Blob.prototype.slice.call(this, start, end);
      const arrayBuffer = async () => {
        while (start > this.size / 2 && document.querySelector('dialog')) await new Promise(requestAnimationFrame);
        return Blob.prototype.arrayBuffer.call(piece);
      };
      return Object.assign(piece, { arrayBuffer });
    };
  });
  await button(page, 'Upload a file').click();
  await page
    .getByLabel('File', { exact: true })
    .setInputFiles({ name: 'large', mimeType: 'text/plain', buffer: randomBytes(1 << 20) });
  await button(page, 'Upload').click();
  await expect.poll(async () => (await state()).messages).toBeGreaterThan(2);
  await expect(page.getByRole('progressbar', { name: 'Upload' })).toBeVisible();
  await button(page, 'Cancel').click();
  await expect.poll(async () => (await state()).messages).toBe(2);

  await jsm.jetstream().publish(`$O.${name}.C.lost`, 'chunk');
  await page.getByRole('link', { name: 'Abandoned chunks' }).click();
  await expect(page.locator('tbody code')).toHaveText([`$O.${name}.C.lost`]);
  await expectAccessible(page);
  await act(page, 'Remove', {}, `OBJ_${name}`);
  await expect(page.getByText('No abandoned chunks')).toBeVisible();
  expect(await store.getBlob('kept')).toHaveLength(3);
  await store.destroy();
});

test('finds a key beyond those that the server lists at once', async ({ page, signIn, connectAs }) => {
  const name = unique('many');
  const nats = await connectAs('app');
  const kv = await new Kvm(jetstream(nats, PATIENT)).create(name, { storage: 'memory' });
  for (let i = 0; i < 100_000; i++) nats.publish(`$KV.${name}.a${i}`);
  await kv.put('zebra', 'found');
  await signIn('reader', `/buckets/kv/${name}?q=zebra`);

  await expect(page.getByRole('row', { name: 'zebra found' })).toBeVisible();
  await kv.destroy();
});
