import { headers } from '@nats-io/transport-node';
import { act, button, fillIn, link, sequences, test } from './jetstream';
import { expect, expectAccessible, hostile } from './support';
import { slowLine } from './support/line';

test('creates and edits a stream without losing fields, digits or the changes of others', async ({
  page,
  signIn,
  stream,
  jsm,
}) => {
  await signIn('app', '/streams');
  await button(page, 'New stream').click();
  await button(page, 'JSON').click();
  const json = page.getByLabel('Configuration as JSON');
  await json.fill('{"max_consumers":7}');
  await button(page, 'Form').click();
  await fillIn(page, {
    Name: stream,
    Description: hostile,
    'Max age': 'soon',
    'Dead letter subject': 'failed.{stream}',
  });
  await button(page, 'Create').click();
  await expect(page.getByRole('alert')).toContainText('Max age');
  await fillIn(page, { 'Max age': '7d' });
  await page.keyboard.press('Enter');
  await expect(page.getByText(hostile)).toBeVisible();

  await link(page, 'Configuration').click();
  await fillIn(page, { 'Max age': '8d' });
  await jsm.streams.update(stream, { description: 'meanwhile' });
  await act(page, 'Review changes');
  await expect(page.getByRole('alert')).toContainText('Someone has changed');
  await button(page, 'Cancel').click();
  await expect(page.getByLabel('Description')).toHaveValue('meanwhile');
  await fillIn(page, { 'Max age': '24h', 'Max messages': '9007199254740993' });
  await act(page, 'Review changes', {}, stream);
  await expect(page.getByLabel('Max age')).toHaveValue('1d');
  await button(page, 'JSON').click();
  await expect(json).toHaveValue(/"max_consumers": 7,\s+"max_msgs": 9007199254740993/);
});

test('follows, publishes, deletes and purges', async ({ page, signIn, stream, jsm, fill }) => {
  await fill(['one', 'two']);
  await signIn('app', `/streams/${stream}?tab=messages`);
  await button(page, 'Live').click();
  await act(page, 'Publish', { Subject: `${stream}.new`, Headers: `Note: ${hostile}`, Payload: hostile });
  await expect(sequences(page)).toHaveText(['#3', '#2', '#1']);
  await jsm.jetstream().publish(`${stream}.later`);
  await expect(sequences(page)).toHaveText(['#4', '#3', '#2', '#1']);
  await link(page, 'Message 3').click();
  await expect(page.getByRole('dialog')).toContainText(`Note: ${hostile}`);
  await act(page, 'Delete message', {}, stream);
  await expect(sequences(page)).toHaveText(['#4', '#2', '#1']);
  await act(page, 'Purge', { 'Only this subject': `${stream}.odd.>` }, stream);
  await expect(sequences(page)).toHaveText(['#4', '#2']);
  await act(page, 'Delete', {}, stream);
  await expect(page).toHaveURL(/#\/streams$/);
  await page.goBack();
  await expect(page.getByText('There is no such stream')).toBeVisible();
});

test('a reader browses a work queue by sequence, time and subject', async ({ page, signIn, stream, jsm, fill }) => {
  await fill(Array(120).fill(hostile), { retention: 'workqueue' });
  await signIn('reader', `/streams/${stream}?tab=messages`);
  const top = sequences(page).first();
  await expect(page.getByText(hostile)).toHaveCount(25);
  for (const name of ['Publish', 'Purge', 'Delete']) await expect(button(page, name)).toBeDisabled();
  await button(page, 'Older').click();
  await expect(top).toHaveText('#95');
  await button(page, 'Newer').click();
  await expect(top).toHaveText('#120');
  await fillIn(page, { 'From sequence': '40' });
  await button(page, 'Find').click();
  await expect(top).toHaveText('#40');
  await fillIn(page, { 'Or from time': '2200-01-01T00:00' });
  await button(page, 'Find').click();
  await expect(page.getByText('No message matches')).toBeVisible();
  await fillIn(page, { 'Or from time': '2001-01-01T00:00', 'Subject filter': '*.even.*' });
  await button(page, 'Find').click();
  await expect(top).toHaveText('#2');

  await link(page, 'Subjects').click();
  await button(page, `Subjects below ${stream}.odd`).click();
  await button(page, 'Show more').click();
  await expect(page.getByRole('link', { name: /\.odd\.\d+$/ })).toHaveCount(60);
  await link(page, `${stream}.odd.>`).click();
  await expect(sequences(page).last()).toHaveText('#71');
  expect((await jsm.streams.info(stream)).state).toMatchObject({ messages: 120, consumer_count: 0 });
});

test('a reader searches and pages streams, and sees mirrors and replicas', async ({
  page,
  signIn,
  stream,
  jsm,
  fill,
}) => {
  await fill([], { num_replicas: 3 });
  await Promise.all(
    Array.from({ length: 24 }, (_, i) => jsm.streams.add({ name: `${stream}_${i}`, storage: 'memory' })),
  );
  await jsm.streams.add({ name: `${stream}_mirror`, mirror: { name: stream } });
  await signIn('reader', '/streams');
  await expect(button(page, 'New stream')).toBeDisabled();
  await page.getByRole('searchbox').fill(`${stream}.any`);
  await expect(page.getByText('1 stream', { exact: true })).toBeVisible();
  await page.getByRole('searchbox').fill(stream.toLowerCase());
  await button(page, 'Next page').click();
  await link(page, `${stream}_mirror`).click();
  await page.getByRole('region', { name: 'Mirror of' }).getByRole('link').click();
  await expect(page.getByRole('table', { name: 'Replicas' }).getByText('Current')).toHaveCount(2);
});

test('sorts streams, opens one with any name, and changes its leader and its peers', async ({
  page,
  signIn,
  stream,
  jsm,
  fill,
}) => {
  await fill([]);
  const name = `${stream}%2F\u00a0#?`;
  await jsm.streams.add({ name, subjects: [`other.${stream}`], num_replicas: 2 });
  await jsm.jetstream().publish(`other.${stream}`);
  const first = (await jsm.streams.info(name)).cluster?.leader ?? '';
  await signIn('app', `/streams?search=${stream}`);
  await button(page, 'Messages').click();
  const top = page.locator('tbody a').first();
  await expect(top).toHaveText(name);
  await top.click();

  await expect(page.getByRole('table', { name: 'Replicas' })).toContainText('Current');
  await expectAccessible(page);
  await act(page, 'Step down');
  const former = page.getByRole('row', { name: first });
  await expect(former).toContainText('Current');
  await former.getByRole('button', { name: 'Remove' }).click();
  await page.getByLabel(`Type ${first} to confirm`).fill(first);
  await page.keyboard.press('Enter');
  await expect(former).toHaveCount(0);
  expect((await jsm.streams.info(name)).state.messages).toBe(1);
});

test('shows the delayed messages that wait, with target and due time', async ({ page, signIn, stream, jsm }) => {
  await jsm.streams.add({ name: stream, subjects: [`${stream}.>`], allow_msg_schedules: true });
  const delay = headers();
  const year = new Date().getFullYear() + 2;
  delay.set('Nats-Schedule', `@delay ${year}-06-15T12:00:00Z`);
  await jsm.jetstream().publish(`${stream}.placed`);
  for (let i = 0; i < 12; i++) await jsm.jetstream().publish(`${stream}.unpaid`, '', { headers: delay });

  await signIn('app', `/streams/${stream}`);

  await expect(page.locator('dt:text-is("Waiting") + dd')).toHaveText('12');
  await expect(page.getByRole('row', { name: `#2 ${stream}.unpaid` })).toContainText(String(year));
  await link(page, 'Browse all').click();
  await expect(sequences(page)).toHaveCount(12);
});

test('lists the delayed messages that are due next', async ({ page, signIn, stream, jsm, fill }) => {
  await fill([], { allow_msg_schedules: true });
  for (let hours = 12; hours > 0; hours--) {
    const delay = headers();
    delay.set('Nats-Schedule', `@delay ${hours}h`);
    await jsm.jetstream().publish(`${stream}.unpaid`, '', { headers: delay });
  }

  await signIn('app', `/streams/${stream}`);

  const links = page.getByRole('table', { name: 'Delayed messages' }).getByRole('link');
  await expect(links).toHaveText(Array.from({ length: 10 }, (_, i) => `#${12 - i}`));
});

test('does not offer to cancel a purge that has been sent', async ({ page, signIn, stream, fill }) => {
  await fill(['a']);
  const line = await slowLine(page);
  await signIn('app', `/streams/${stream}`);
  line.hold('sent', 'STREAM.PURGE');

  await act(page, 'Purge', {}, stream);

  for (const name of ['Cancel', 'Close']) await expect(button(page, name)).toBeDisabled();
  for (let i = 0; i < 2; i++) await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toBeVisible();
  line.release();
  await expect(page.getByText('Purged 1 message')).toBeVisible();
});

test('does not claim to have created a stream that exists', async ({ page, signIn, stream, jsm }) => {
  await jsm.streams.add({ name: stream });
  await signIn('app', '/streams?view=new');

  await fillIn(page, { Name: stream });
  await button(page, 'Create').click();

  await expect(page.getByRole('alert')).toContainText(`${stream} exists already`);
});

test('lowers the duplicate window with the max age', async ({ page, signIn, stream, jsm, fill }) => {
  await fill([]);
  await signIn('app', `/streams/${stream}?tab=config`);

  await fillIn(page, { 'Max age': '1m' });
  await act(page, 'Review changes', {}, stream);

  await expect(page.getByText(`Updated ${stream}.`)).toBeVisible();
  expect((await jsm.streams.info(stream)).config).toMatchObject({ max_age: 60e9, duplicate_window: 60e9 });
});
