import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { Objm } from '@nats-io/obj';
import type { Page } from '@playwright/test';
import { act, test as base, button } from './jetstream';
import { expect, unique } from './support';
import { slowLine } from './support/line';

const test = base.extend<{ bucket: string }>({
  bucket: async ({ jsm }, use) => {
    const bucket = unique('files');
    const store = await new Objm(jsm.jetstream()).create(bucket);
    await use(bucket);
    await store.destroy();
  },
});

const base64 = (bytes: Buffer) => bytes.toString('base64').replaceAll('+', '-').replaceAll('/', '_');

async function upload(page: Page, name: string, content: string, { replacing = false } = {}) {
  await button(page, 'Upload a file').click();
  await page
    .getByLabel('File', { exact: true })
    .setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(content) });
  await button(page, 'Upload').click();
  if (replacing) {
    await expect(page.getByRole('alert')).toContainText('exists already');
    await page.getByLabel(`Type ${name} to confirm`).fill(name);
    await button(page, 'Replace').click();
  }
}

async function download(page: Page, name: string) {
  await button(page, `Download ${name}`).click({ trial: true });
  const [saved] = await Promise.all([page.waitForEvent('download'), button(page, `Download ${name}`).click()]);
  return readFile(await saved.path(), 'utf8');
}

test('stores names in UTF-8, as jnats does', async ({ page, signIn, jsm, bucket }) => {
  await signIn('app', `/buckets/objects/${bucket}`);
  for (const name of ['Größe.txt', 'Отчёт.txt', 'aп.txt']) {
    await upload(page, name, name);
    expect(await download(page, name)).toBe(name);
    const last_by_subj = `$O.${bucket}.M.${Buffer.from(name).toString('base64')}`;
    expect((await jsm.streams.getMessage(`OBJ_${bucket}`, { last_by_subj }))?.json()).toMatchObject({
      name,
      bucket,
      chunks: 1,
      size: Buffer.byteLength(name),
      digest: `SHA-256=${base64(createHash('sha256').update(name).digest())}`,
    });
  }
});

test('replaces and deletes what other clients have written', async ({ page, signIn, jsm, bucket }) => {
  const js = jsm.jetstream();
  const subjectOf = (name: string) => `$O.${bucket}.M.${base64(Buffer.from(name))}`;
  const described = async (name: string) =>
    (await jsm.streams.getMessage(`OBJ_${bucket}`, { last_by_subj: subjectOf(name) }))?.json();
  // The alphabets of base64 differ for the second name.
  for (const [nuid, name] of Object.entries({ A: 'café.txt', B: 'ab?' })) {
    await js.publish(`$O.${bucket}.C.${nuid}`, 'x');
    await js.publish(subjectOf(name), JSON.stringify({ name, bucket, nuid, size: 1, chunks: 1 }));
  }
  await signIn('app', `/buckets/objects/${bucket}`);

  await act(page, 'Delete café.txt', {}, 'café.txt');
  await expect(page.getByText('Deleted café.txt')).toBeVisible();
  expect(await described('café.txt')).toMatchObject({ deleted: true });
  await upload(page, 'ab?', 'new', { replacing: true });
  await expect(page.getByText('Uploaded ab?')).toBeVisible();
  expect(await described('ab?')).toMatchObject({ size: 3 });
  expect((await jsm.streams.info(`OBJ_${bucket}`)).state.messages).toBe(3);
});

test('reads, replaces and deletes objects with names in Latin-1', async ({ page, signIn, jsm, bucket }) => {
  const store = await new Objm(jsm.jetstream()).open(bucket);
  for (const name of ['Größe.txt', 'café.txt']) await store.putBlob({ name }, Buffer.from('old'));
  await signIn('app', `/buckets/objects/${bucket}`);

  expect(await download(page, 'café.txt')).toBe('old');
  await act(page, 'Delete café.txt', {}, 'café.txt');
  await upload(page, 'Größe.txt', 'newer', { replacing: true });
  await expect(page.getByRole('row', { name: 'Größe.txt' })).toHaveText([/5 B/]);
  expect(await store.getBlob('café.txt')).toBeNull();
  expect((await jsm.streams.info(`OBJ_${bucket}`)).state.messages).toBe(3);
});

test('keeps an object whose last acknowledgement is late', async ({ page, signIn, jsm, bucket }) => {
  const store = await new Objm(jsm.jetstream()).open(bucket);
  await store.putBlob({ name: 'report' }, Buffer.from('old'));
  const line = await slowLine(page);
  await signIn('app', `/buckets/objects/${bucket}`);
  line.hold('received', 'Nats-Rollup');

  await upload(page, 'report', 'new', { replacing: true });
  await expect(page.getByRole('alert').filter({ hasNotText: 'exists already' }).first()).toBeVisible();
  await expect(page.locator('dialog [type=submit]')).toBeEnabled();
  line.release();

  const { nuid } = (await store.info('report')) ?? {};
  const chunk = await jsm.streams.getMessage(`OBJ_${bucket}`, { last_by_subj: `$O.${bucket}.C.${nuid}` });
  expect(chunk?.string()).toBe('new');
});

test('keeps the old object if its replacement is cancelled at the last chunk', async ({
  page,
  signIn,
  jsm,
  bucket,
}) => {
  const store = await new Objm(jsm.jetstream()).open(bucket);
  await store.putBlob({ name: 'report' }, Buffer.from('old'));
  const state = async () => (await jsm.streams.info(`OBJ_${bucket}`)).state;
  const line = await slowLine(page);
  await signIn('app', `/buckets/objects/${bucket}`);
  line.hold('sent', `PUB $O.${bucket}.C.`);

  await upload(page, 'report', 'x'.repeat(100_000), { replacing: true });
  await expect.poll(line.isHolding).toBe(true);
  await button(page, 'Cancel').click();
  line.release();

  await expect.poll(state).toMatchObject({ last_seq: 3, messages: 2 });
  expect(await download(page, 'report')).toBe('old');
});

test('keeps the case of a name in an error', async ({ page, signIn, jsm, bucket }) => {
  await (await new Objm(jsm.jetstream()).open(bucket)).putBlob({ name: 'report' }, Buffer.from('old'));
  await signIn('app', `/buckets/objects/${bucket}`);

  await upload(page, 'report', 'new');

  await expect(page.getByRole('alert')).toContainText('report exists already');
});

for (const [moment, frame] of [
  ['during the upload', '.C.'],
  ['just before its description', 'Nats-Rollup'],
] as const) {
  test(`asks before it replaces an object that was stored ${moment}`, async ({ page, signIn, jsm, bucket }) => {
    const store = await new Objm(jsm.jetstream()).open(bucket);
    const line = await slowLine(page);
    await signIn('app', `/buckets/objects/${bucket}`);
    line.hold('sent', frame);
    await upload(page, 'report', 'mine');
    await expect.poll(line.isHolding).toBe(true);

    await store.putBlob({ name: 'report' }, Buffer.from('theirs'));
    line.release();

    await expect(page.getByRole('dialog')).toContainText('Someone has changed report meanwhile');
    expect(Buffer.from((await store.getBlob('report')) ?? []).toString()).toBe('theirs');
    expect((await jsm.streams.info(`OBJ_${bucket}`)).state.messages).toBe(2);
    await page.getByLabel('Type report to confirm').fill('report');
    await button(page, 'Replace').click();
    await expect(page.getByText('Uploaded report')).toBeVisible();
    expect(await download(page, 'report')).toBe('mine');
  });
}

test('uploads an object again after its deletion', async ({ page, signIn, jsm, bucket }) => {
  const store = await new Objm(jsm.jetstream()).open(bucket);
  await store.putBlob({ name: 'report' }, Buffer.from('old'));
  await store.delete('report');
  await signIn('app', `/buckets/objects/${bucket}`);

  await upload(page, 'report', 'new');

  expect(await download(page, 'report')).toBe('new');
});
