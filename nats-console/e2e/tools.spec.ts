import { jetstreamManager } from '@nats-io/jetstream';
import { headers } from '@nats-io/transport-node';
import { expect, hostile, test, unique } from './support';

test('shows a watcher hostile and huge messages as text, and why it cannot publish', async ({
  page,
  signIn,
  visit,
  connectAs,
}) => {
  const subject = unique('news');
  const nats = await connectAs('app');
  await signIn('watcher', `/subscribe?subject=${subject}.*`);
  await page.getByRole('button', { name: 'Subscribe' }).click();
  await expect(page.getByText('Listening')).toBeVisible();
  const note = headers();
  note.set('Note', hostile);
  nats.publish(`${subject}.<b>`, hostile.repeat(30_000), { headers: note });
  await page.getByRole('button', { name: `${subject}.<b>` }).click();
  await expect(page.getByRole('dialog')).toContainText(`Note: ${hostile}`);
  await expect(page.getByText('Only the first 64 KiB are shown')).toBeVisible();
  await page.getByRole('button', { name: 'Hex' }).click();
  await expect(page.getByRole('dialog')).toContainText('0000 3c 69 6d 67');

  await visit(`/publish?subject=${subject}`);
  await page.getByRole('button', { name: 'Send' }).click();
  await expect(page.getByRole('alert')).toContainText(`Your user may not publish to ${subject}`);
  await visit(`/trace?subject=${subject}`);
  await page.getByRole('button', { name: 'Trace' }).click();
  await expect(page.getByRole('alert')).toContainText('Your user may not publish');
});

test('publishes and requests', async ({ page, signIn, connectAs }) => {
  const subject = unique('echo');
  const nats = await connectAs('app');
  const received: string[] = [];
  nats.subscribe(subject, {
    max: 2,
    callback: (_error, message) => {
      received.push(`${message.headers?.get('Note')} ${message.string()}`);
      message.respond('{"id":9007199254740993}');
    },
  });
  await nats.flush();
  await signIn('app', `/publish?subject=${subject}`);
  const send = page.getByRole('button', { name: 'Send' });
  await page.getByLabel('Headers').fill('Note: a:b');
  await page.getByLabel('Payload').fill('hello');
  await send.click();
  await expect(page.getByText(`Published to ${subject}`)).toBeVisible();

  await page.getByRole('button', { name: 'Request' }).click();
  await page.getByLabel('Timeout').fill('30');
  await send.click();
  await expect(page.getByRole('region', { name: 'Result' })).toContainText('"id": 9007199254740993');
  expect(received).toEqual(['a:b hello', 'a:b hello']);
  await send.click();
  await expect(page.getByRole('alert')).toContainText(`Nobody is subscribed to ${subject}`);
});

test('traces a message to a stream and to a client of another server, without delivering it', async ({
  page,
  signIn,
  connectAs,
}) => {
  const name = unique('traced');
  const near = await connectAs('app');
  const far = await connectAs('app', {
    name: hostile,
    servers: near.info?.connect_urls?.find((url) => !url.endsWith(`:${near.info?.port}`)),
  });
  const subscription = far.subscribe(name);
  const { streams } = await jetstreamManager(far, { timeout: 30_000 });
  await streams.add({ name });
  await signIn('app', `/trace?subject=${name}`);
  await page.getByRole('button', { name: 'Trace' }).click();

  const path = page.getByRole('region', { name: 'Path' });
  await expect(path).toContainText(`Stream ${name}`);
  await expect(
    path
      .getByRole('listitem')
      .filter({ hasText: `${far.info?.server_name}by route` })
      .last(),
  ).toContainText(hostile);
  expect([(await streams.info(name)).state.messages, subscription.getReceived()]).toEqual([0, 0]);
  await streams.delete(name);
});

for (const user of ['app', 'watcher'] as const) {
  test(`sums the statistics of a service's instances for ${user}`, async ({ page, signIn, connectAs }) => {
    const name = unique('service');
    const nats = await connectAs('app');
    const endpoints = [
      { name: 'quote', subject: 'quote', num_requests: 600, num_errors: 1, processing_time: 12e8, last_error: hostile },
    ];
    nats.subscribe('$SRV.>', {
      callback: (_error, request) => {
        for (const response of [
          { name, id: 'a', endpoints },
          { name, id: 'b', endpoints },
          { name: {}, endpoints: [null] },
          null,
        ]) {
          request.respond(JSON.stringify(response));
        }
      },
    });
    await signIn(user, '/services');
    await page.getByRole('link', { name }).click();
    await expect(page.getByRole('table', { name: 'Endpoints' }).getByRole('cell')).toHaveText([
      'quote',
      'quote',
      hostile,
      '1,200',
      '2',
      '2 ms',
    ]);
  });
}

test('shows the status of a response that has nothing else', async ({ page, signIn, connectAs }) => {
  const subject = unique('absent');
  const nats = await connectAs('app');
  nats.subscribe(subject, {
    callback: (_error, message) => void message.respond('', { headers: headers(404, 'No Order') }),
  });
  await nats.flush();
  await signIn('app', `/publish?mode=request&subject=${subject}`);

  await page.getByRole('button', { name: 'Send' }).click();

  await expect(page.getByRole('region', { name: 'Result' })).toContainText('Status: 404 No Order');
});

test('its search for services is no refusal', async ({ page, signIn, connectAs }) => {
  const system = await connectAs('admin');
  await signIn('empty', '/services');

  await expect(page.getByText('No service responds')).toBeVisible();

  const refusals = await system.request(`$SYS.REQ.SERVER.${system.info?.server_id}.REFUSALZ`, '', { timeout: 30_000 });
  expect(refusals.json()).toHaveProperty('data.causes');
  expect(refusals.string()).not.toContain('$SRV.STATS');
});

test('leaves no subscription after a tool has ended, failed or been left', async ({ page, signIn, visit }) => {
  const open = new Map<string, string>();
  page.on('websocket', (socket) =>
    socket.on('framesent', ({ payload }) => {
      for (const [, verb, first = '', sid = ''] of String(payload).matchAll(/^(SUB|UNSUB) (\S+) ?(\d*)/gm)) {
        if (verb === 'SUB') open.set(sid, first);
        else open.delete(first);
      }
    }),
  );
  await signIn('watcher', '/subscribe?subject=news');
  await page.getByRole('button', { name: 'Subscribe' }).click();
  await expect.poll(() => [...open.values()]).toContain('news');
  await visit('/trace?subject=denied');
  await page.getByRole('button', { name: 'Trace' }).click();
  await expect(page.getByRole('alert')).toContainText('Your user may not publish');
  await visit('/services');
  await visit('/publish');

  // Only the client's inbox for all responses stays.
  await expect.poll(() => [...open.values()].filter((subject) => !subject.endsWith('.*'))).toEqual([]);
});
