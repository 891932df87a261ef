import { jetstreamManager } from '@nats-io/jetstream';
import type { Page } from '@playwright/test';
import { accounts, expect, freePort, type Server, test } from './support';

const health = (page: Page) => page.getByRole('region', { name: 'Health' });
const figure = (page: Page, term: string) => page.locator(`dt:text-is("${term}") + dd`);

/** Every text that the page shows from now on, also for a single frame. */
async function recordTexts(page: Page) {
  const texts = await page.evaluateHandle(() => {
    const seen = new Set<string>();
    const note = () => seen.add(document.querySelector('main')?.textContent ?? '');
    new MutationObserver(note).observe(document.body, { subtree: true, childList: true, characterData: true });
    return seen;
  });
  return () => texts.evaluate((seen) => [...seen].join('\n'));
}

/** Two servers of one cluster without JetStream. */
async function startPair(start: (config: string) => Promise<Server>) {
  const port = await freePort();
  const member = (name: string, listen: number) =>
    start(`
      server_name: ${name}
      cluster { name: pair, listen: "127.0.0.1:${listen}", routes: ["nats://127.0.0.1:${port}"] }
      ${accounts.replaceAll(/jetstream: enabled,?/g, '')}`);
  return Promise.all([member('near', port), member('far', -1)]);
}

test('never says that all is well while a check keeps failing', async ({ page, signIn }) => {
  let attempts = 0;
  await page.routeWebSocket(/\/ws$/, (client) => {
    const server = client.connectToServer();
    client.onMessage((frame) => {
      const text = Buffer.from(frame).toString('latin1');
      const passed = text.replace(/PUB \$JS\.API\.INFO \S+ 0\r\n\r\n/, '');
      if (passed !== text) attempts++;
      if (passed) server.send(Buffer.from(passed, 'latin1'));
    });
  });
  await signIn('empty');
  const texts = await recordTexts(page);

  await expect(health(page)).toContainText('Not checked: usage');
  await expect.poll(() => attempts).toBeGreaterThan(2);

  expect(await texts()).not.toContain('All is well');
  await expect(health(page)).toContainText('Not checked: usage', { timeout: 1 });
});

test('says that all is well in a cluster without JetStream, and causes no refusals', async ({
  page,
  signIn,
  visit,
  ownServer,
}) => {
  const [near] = await startPair(ownServer);
  await signIn('app', '/', near);

  await expect(health(page)).toContainText(/All is well.*no server offers it JetStream/);
  await visit('/streams');
  await expect(page.getByRole('alert').first()).toContainText('JetStream does not respond');

  await signIn('admin', '/refusals', near);
  await expect(page.getByText('No refusals were reported')).toBeVisible();
});

test('blames no other server while its own is frozen or dead', async ({ page, signIn, ownServer }) => {
  const [near] = await startPair(ownServer);
  await signIn('admin', '/', near);
  await expect(page.getByRole('main')).toContainText(/All is well.*2 of 2/);
  const texts = await recordTexts(page);
  async function expectUnknown(banner: string) {
    await expect(page.getByRole('alert')).toContainText(banner);
    for (const term of ['Servers up', 'Clients', 'Streams']) await expect(figure(page, term)).toHaveText('unknown');
    await expect(health(page)).toContainText(/Not everything could be checked.*own server does not respond/);
  }

  near.freeze();
  await expectUnknown('own server has not responded');
  near.thaw();
  await expect(page.getByRole('alert')).toHaveCount(0);
  await expect(figure(page, 'Servers up')).toHaveText('2 of 2');
  await near.stop();
  await expectUnknown('The connection was lost');

  expect(await texts()).not.toMatch(/Not checked: (far|near)|[01] of 2/);
});

test('shows a sum as incomplete while a server is missing', async ({ page, signIn, ownServer }) => {
  const [near, far] = await startPair(ownServer);
  await signIn('admin', '/', near);
  await expect(figure(page, 'Servers up')).toHaveText('2 of 2');

  await far.stop();

  await expect(figure(page, 'Clients')).toHaveText('at least 1');
  await expect(figure(page, 'Streams')).toHaveText('unknown');
});

test('does not say "never" about times that a restart has lost', async ({
  page,
  signIn,
  visit,
  ownServer,
  connectAs,
}) => {
  const config = `jetstream { store_dir: "${test.info().outputPath('store')}" }
    ${accounts}`;
  const before = await ownServer(config);
  const nats = await connectAs('app', { servers: before.natsUrl });
  const jsm = await jetstreamManager(nats, { timeout: 30_000 });
  await jsm.streams.add({ name: 'JOBS' });
  for (const name of ['used', 'unused'])
    await jsm.consumers.add('JOBS', { durable_name: name, ack_policy: 'explicit' });
  await jsm.jetstream().publish('JOBS');
  await (await (await jsm.jetstream().consumers.get('JOBS', 'used')).next())?.ackAck();
  await nats.close();
  await before.shutDown();

  await signIn('app', '/streams/JOBS/consumers/used', await ownServer(config));

  for (const term of ['Last delivery', 'Last ack']) await expect(figure(page, term)).toHaveText('unknown');
  await visit('/consumers');
  await expect(page.getByRole('row', { name: /^used/ }).getByRole('cell').last()).toHaveText('unknown');
  await visit('/streams/JOBS/consumers/unused');
  for (const term of ['Last delivery', 'Last ack']) await expect(figure(page, term)).toHaveText('never');
});

test('does not show the lag behind a missing origin as zero', async ({ page, signIn, connectAs }) => {
  const jsm = await jetstreamManager(await connectAs('app'), { timeout: 30_000 });
  await jsm.streams.add({ name: 'ORPHAN', mirror: { name: 'NOWHERE' } });

  await signIn('app', '/streams/ORPHAN');

  await expect(page.getByRole('row', { name: 'NOWHERE' })).toContainText('unknown');
  await jsm.streams.delete('ORPHAN');
});
