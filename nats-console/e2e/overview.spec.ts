import { execFileSync } from 'node:child_process';
import { connect } from 'node:net';
import { jetstream, jetstreamManager } from '@nats-io/jetstream';
import type { Page } from '@playwright/test';
import { accounts, expect, freePort, hostile, startCluster, test, unique } from './support';

// One server has a self-signed certificate.
test.use({ ignoreHTTPSErrors: true });

const finding = (page: Page, title: string | RegExp) =>
  page.getByRole('list', { name: 'Findings' }).getByRole('link', { name: title });

test('finds a stuck consumer, dead letters and a full stream for each kind of user', async ({
  page,
  signIn,
  visit,
  connectAs,
}) => {
  const nats = await connectAs('app');
  const [js, jsm] = [jetstream(nats), await jetstreamManager(nats, { timeout: 30_000 })];
  // Names that come first among the findings, and need encoding in a URL.
  const [name, dead, consumer] = [unique('0WORK'), unique('0DEAD'), '<b&x=#?'];
  await jsm.streams.add({ name: dead });
  await jsm.streams.add({
    name,
    description: hostile,
    num_replicas: 3,
    max_msgs: 1,
    discard: 'new',
    metadata: { 'broker.dead_letter': dead },
  });
  await jsm.consumers.add(name, { durable_name: consumer, ack_policy: 'explicit' });
  await jsm.consumers.add(name, { durable_name: 'failing', ack_policy: 'explicit' });
  await js.publish(name);
  (await (await js.consumers.get(name, 'failing')).next())?.term();
  await expect.poll(async () => (await jsm.streams.info(dead)).state.messages).toBe(1);

  for (const user of ['admin', 'observer', 'app', 'reader'] as const) {
    const isSystem = user === 'admin' || user === 'observer';
    await signIn(user, '/?topic=limits');
    await expect(page.getByRole('heading', { name: /\d problems/ })).toBeVisible();
    await expect(finding(page, `Stream ${name} uses 100% of its message limit`)).toBeVisible();
    await visit('/?topic=dead-letters');
    await expect(finding(page, `Stream ${dead} holds 1 dead letter`)).toBeVisible();
    await visit('/?topic=consumers');
    const stuck = page.getByRole('listitem').filter({ hasText: `${consumer} of ${name} has no client` });
    await expect(stuck.getByRole('term')).toContainText(['Cause', 'Remedy']);
    await finding(page, `Consumer ${consumer} of ${name} has no client`).click();
    await expect(page.getByRole('heading', { name: consumer })).toBeVisible();
    await expect(page.getByText('Start the application')).toBeVisible();
    if (isSystem) await expect(page.getByText(hostile)).toBeVisible();
  }
  await Promise.all([name, dead].map((each) => jsm.streams.delete(each)));
});

test('silences a finding, and keeps the other metadata', async ({ page, signIn, connectAs }) => {
  const nats = await connectAs('app');
  const jsm = await jetstreamManager(nats, { timeout: 30_000 });
  const name = unique('0FULL');
  await jsm.streams.add({ name, max_msgs: 1, discard: 'new', metadata: { team: 'a' } });
  await jetstream(nats).publish(name);
  await signIn('app', '/?topic=limits');
  const item = page.getByRole('listitem').filter({ hasText: `Stream ${name} uses` });

  await item.getByRole('button', { name: 'Silence' }).click();
  await page.getByLabel('Reason').fill('The first one wins');
  await page.getByRole('dialog').getByRole('button', { name: 'Silence' }).click();
  await expect(item).toContainText('Silenced: The first one wins');
  expect((await jsm.streams.info(name)).config.metadata?.team).toBe('a');

  await item.getByRole('button', { name: 'Unsilence' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Unsilence' }).click();
  await expect(item).not.toContainText('Silenced:');
  await jsm.streams.delete(name);
});

test('a consumer that has failed all its jobs is failing', async ({ page, signIn, connectAs }) => {
  const nats = await connectAs('app');
  const [js, jsm] = [jetstream(nats), await jetstreamManager(nats, { timeout: 30_000 })];
  const name = unique('JOBS');
  await jsm.streams.add({ name });
  await jsm.consumers.add(name, { durable_name: 'worker', ack_policy: 'explicit' });
  await Promise.all(Array.from({ length: 50 }, () => js.publish(name)));
  for await (const job of await (await js.consumers.get(name, 'worker')).fetch({ max_messages: 50 })) job.term();

  await signIn('app', `/streams/${name}?tab=consumers`);
  await expect(page.getByRole('row', { name: 'worker' })).toContainText(/Failing.*The last 50 messages/);
  await jsm.streams.delete(name);
});

test('says that all is well in an empty account, and charts its traffic', async ({ page, signIn }) => {
  await signIn('empty');

  await expect(page.getByRole('heading', { name: 'All is well' })).toBeVisible();
  await expect(page.getByRole('figure', { name: 'Bytes per second' })).toContainText('B/s');
});

test('finds what is wrong with a server, and admits what it may not check', async ({
  page,
  signIn,
  connectAs,
  ownServer,
}) => {
  const [certificate, key] = [test.info().outputPath('cert.pem'), test.info().outputPath('key.pem')];
  const request = 'req -new -newkey rsa:2048 -nodes -subj /CN=localhost'.split(' ');
  const input = execFileSync('openssl', [...request, '-keyout', key], { stdio: 'pipe' });
  execFileSync('openssl', ['x509', '-req', '-days', '0', '-signkey', key, '-out', certificate], {
    input,
    stdio: 'pipe',
  });
  const server = await ownServer(`
    server_name: lonely
    write_deadline: 100ms
    cluster { name: core, listen: "127.0.0.1:-1", routes: ["nats://127.0.0.1:${await freePort()}"] }
    console { listen: "127.0.0.1:-1", tls { cert_file: "${certificate}", key_file: "${key}" } }
    ${accounts.replace('password: empty', '$&, permissions: { publish: nothing }')}`);
  const app = await connectAs('app', { servers: server.natsUrl });
  const slow = connect(Number(new URL(server.natsUrl).port), '127.0.0.1').on('error', () => {});
  slow.write(`CONNECT ${JSON.stringify({ user: 'app', pass: 'app', name: hostile })}\r\nSUB flood 1\r\n`);
  await expect(async () => {
    app.publish('flood', new Uint8Array(1_000_000));
    expect((await app.request('$SYS.REQ.ACCOUNT.PING.CONNZ', '{"state":1}')).string()).toContain('Slow Consumer');
  }).toPass({ intervals: [10] });
  slow.destroy();

  await signIn('observer', '/', server);
  await expect(finding(page, /Server 127.0.0.1:\d+ is unreachable/)).toBeVisible();
  await expect(finding(page, 'console certificate of lonely has expired')).toBeVisible();
  await finding(page, 'Server lonely has disconnected 1 slow consumer').click();
  await expect(page.getByRole('dialog', { name: hostile })).toContainText('Slow Consumer');

  await signIn('empty', '/', server);
  await expect(page.getByRole('heading', { name: 'Not everything could be checked' })).toBeVisible();
  await expect(page.getByText('may not publish to $JS.API.INFO')).toBeVisible();
});

test('finds killed servers, also those that died before the page opened', async ({
  page,
  signIn,
  visit,
  connectAs,
}) => {
  const servers = await startCluster();
  const [first, second, third] = servers;
  try {
    const jsm = await jetstreamManager(await connectAs('app', { servers: first.natsUrl }), { timeout: 30_000 });
    await jsm.streams.add({ name: 'ORDERS', num_replicas: 3 });
    await signIn('admin', '/', first);
    await expect(page.getByText('3 of 3')).toBeVisible();

    await third.stop();
    await expect(finding(page, 'Server east-3 is down')).toBeVisible();

    await second.stop();
    await signIn('observer', '/', first);
    // The last server cannot tell whether the others have died or only its links.
    await expect(finding(page, /Server east-1 is cut off from east-[23]/)).toHaveCount(2);
    await expect(finding(page, 'Stream ORDERS cannot be reached from east-1')).toBeVisible();
    await visit('/servers');
    await expect(
      page.getByRole('figure', { name: 'Topology' }).getByRole('link', { name: 'east-3 Down' }),
    ).toBeVisible();
  } finally {
    await Promise.all(servers.map((server) => server.stop()));
  }
});

test('never says that all is well beside a server that does not respond', async ({ page, signIn, ownServer }) => {
  const port = await freePort();
  const start = (name: string, listen: number) =>
    ownServer(`
      server_name: ${name}
      cluster { name: pair, listen: "127.0.0.1:${listen}", routes: ["nats://127.0.0.1:${port}"] }
      ${accounts.replaceAll(/jetstream: enabled,?/g, '')}`);
  const [awake, frozen] = await Promise.all([start('awake', port), start('frozen', -1)]);
  await signIn('admin', '/', awake);
  await expect(page.getByRole('main')).toContainText(/All is well.*2 of 2/);

  frozen.freeze();

  const shown = await page.waitForFunction(
    () => /.*1 of 2/s.exec(document.querySelector('main')?.textContent ?? '')?.[0],
  );
  expect(await shown.jsonValue()).not.toContain('All is well');
});

for (const [user, links] of [
  ['admin', 1],
  ['reader', 0],
] as const) {
  test(`knows the account of ${user} if the cluster changes during the login`, async ({ page, signIn }) => {
    await page.routeWebSocket(/\/ws$/, (client) => {
      const server = client.connectToServer();
      let greeting: string | Buffer | undefined;
      server.onMessage((frame) => {
        greeting ??= frame;
        client.send(frame);
        // Like the INFO that announces another server, the greeting says nothing about the account.
        if (frame.includes('"connect_info"')) client.send(greeting);
      });
    });

    await signIn(user, '/');

    await expect(page.getByRole('navigation').getByRole('link', { name: 'Servers' })).toHaveCount(links);
  });
}
