import { type KV, Kvm } from '@nats-io/kv';
import { test as base, button } from './jetstream';
import { expect, unique } from './support';

const test = base.extend<{ bucket: string; kv: KV }>({
  bucket: async ({ jsm }, use) => {
    const bucket = unique('keys');
    await use(bucket);
    await jsm.streams.delete(`KV_${bucket}`);
  },
  kv: async ({ jsm, bucket }, use) => {
    const kv = await new Kvm(jsm.jetstream()).create(bucket);
    await kv.put('colour', 'red');
    await use(kv);
  },
});

test('shows that an open key has expired', async ({ page, signIn, jsm, bucket, kv }) => {
  await signIn('app', `/buckets/kv/${bucket}?key=colour`);
  await expect(page.getByRole('table', { name: 'History' })).toContainText('red');

  await jsm.streams.update(`KV_${bucket}`, { max_age: 1e9, duplicate_window: 1e9 });

  await expect(page.getByText('There is no such key')).toBeVisible();
  expect(await kv.get('colour')).toBeNull();
});

test('goes on watching a bucket that is created again', async ({ page, signIn, jsm, bucket, kv }) => {
  await signIn('app', `/buckets/kv/${bucket}?tab=watch`);
  await expect(page.getByText('Watching')).toBeVisible();
  await kv.put('before', '1');
  await expect(button(page, 'before')).toBeVisible();

  await kv.destroy();
  await (await new Kvm(jsm.jetstream()).create(bucket)).put('after', '2');

  await expect(page.locator('tbody button')).toHaveText(['after']);
});

test('keeps the typed value if the key is purged meanwhile', async ({ page, signIn, jsm, bucket, kv }) => {
  await signIn('app', `/buckets/kv/${bucket}?key=colour`);
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('typed');

  await kv.purge('colour');
  await expect(page.getByText('The key was deleted')).toBeVisible();
  await jsm.streams.purge(`KV_${bucket}`);
  await kv.put('other', '');

  await expect(page.getByText('There is no such key')).toBeVisible();
  await expect(page.getByLabel('Value')).toHaveValue('typed');
});
