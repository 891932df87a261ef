import { test } from './jetstream';
import { accounts, expect } from './support';

const inboxPrefix = '_INBOX.console';

test('the reader changes no stream, whatever it requests and wherever it aims the response', async ({
  connectAs,
  stream,
  jsm,
  fill,
}) => {
  await fill(['', '{"seq":1}'], { allow_direct: true });
  await jsm.consumers.add(stream, { durable_name: 'worker', ack_policy: 'explicit' });
  const reader = await connectAs('reader', { inboxPrefix });
  const writes = [
    `${stream}.new`,
    ...['DELETE', 'PURGE', 'MSG.DELETE'].map((operation) => `$JS.API.STREAM.${operation}.${stream}`),
    ...['DELETE', 'MSG.NEXT'].map((operation) => `$JS.API.CONSUMER.${operation}.${stream}.worker`),
  ];
  const allowed = [...(/READ_ACCOUNT = \{[^\]]*/.exec(accounts)?.[0] ?? '').matchAll(/"(\$[^"]+)"/g)].map(
    ([, filter = '']) => filter.replace('PING.*', 'PING.STATZ').replace(/[*>]/, stream).replace('*', 'worker'),
  );
  expect(allowed).toContain(`$JS.API.STREAM.MSG.GET.${stream}`);

  for (const subject of [...allowed, ...writes, `$JS.API.DIRECT.GET.${stream}`]) {
    for (const reply of writes) {
      for (const body of ['', '{"seq":1}', '{"seq":2}']) reader.publish(subject, body, { reply });
    }
  }
  // The first response follows those above, and the second follows whatever they have caused.
  await reader.request(`$JS.API.STREAM.INFO.${stream}`, '', { timeout: 30_000 });

  expect((await jsm.streams.info(stream)).state).toMatchObject({ messages: 2, last_seq: 2 });
  expect((await jsm.consumers.info(stream, 'worker')).delivered.consumer_seq).toBe(0);
});

for (const [user, subject, queue] of [
  ['reader', 'jobs', 'workers'],
  ['reader', '_INBOX.push', undefined],
  ['reader', '_INBOX.push.shared', 'workers'],
  ['watcher', 'jobs', 'workers'],
  ['watcher', 'jobs.>', 'dotted.workers'],
] as const) {
  test(`the ${user} takes no messages from ${subject}`, async ({ connectAs }) => {
    const subscription = (await connectAs(user, { inboxPrefix })).subscribe(subject, { queue });

    await expect(subscription[Symbol.asyncIterator]().next()).rejects.toThrow('Permissions Violation');
  });
}
