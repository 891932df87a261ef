import { act, button } from './jetstream';
import { expect, expectAccessible, freePort, hostile, test, unique } from './support';

for (const user of ['admin', 'observer'] as const) {
  test(`${user} goes from the picture to a server and its connections`, async ({ page, signIn }) => {
    await signIn(user, '/servers');
    const picture = page.getByRole('figure', { name: 'Topology' });
    await expect(picture.getByRole('link', { name: /^east-/ })).toHaveCount(3);
    await expect(page.getByRole('row', { name: /^Route east-\d east-\d .*s$/ })).toHaveCount(3);
    if (user === 'admin') await expect(picture).toContainText(/\d\/s · [\d.]+ [µm]?s/);

    await picture.getByRole('link', { name: /^east-1/ }).press('Enter');
    await expect(page.getByRole('region', { name: 'JetStream' })).toContainText('Free on the disk');
    await expect(page.getByRole('region', { name: 'Vital signs' })).toContainText(/Disk syncs.*Clock of east-2/);
    await page.getByRole('link', { name: 'Show connections' }).click();
    await expect(page.getByRole('row', { name: `console SYS ${user}` })).toContainText('east-1');
  });
}

test('shows whom a server has refused, and why', async ({ page, signIn, connectAs }) => {
  const subject = unique('denied');
  const reader = await connectAs('reader', { name: hostile });
  reader.publish(subject);
  await reader.flush();

  await signIn('observer', `/refusals?search=${subject}`);
  await expect(page.getByRole('row', { name: subject })).toContainText('east-1');
  await expect(page.getByRole('term')).toHaveText(['Since the start', 'Remedy']);
  await expectAccessible(page);
});

test('only an administrator kicks a connection', async ({ page, signIn, connectAs }) => {
  const id = unique('victim');
  const name = `${hostile}${id}`;
  const victim = await connectAs('app', { name, reconnect: false });
  victim.subscribe('<script>alert(1)</script>', { queue: 'workers' });
  await victim.flush();
  const kick = page.getByRole('button', { name: 'Kick' });

  await signIn('observer', `/connections?search=${id}`);
  await page.getByRole('button', { name }).click();
  await expect(page.getByRole('row', { name: '<script>alert(1)</script> workers' })).toBeVisible();
  await expect(kick).toBeDisabled();

  await signIn('admin', new URL(page.url()).hash.slice(1));
  await kick.click();
  await page.getByRole('dialog', { name: 'Kick this connection' }).locator(kick).click();
  await victim.closed();
  await expect(page.getByRole('dialog', { name })).toContainText('Kicked');
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Closed', exact: true }).click();
  await expect(page.getByRole('row', { name })).toContainText('Kicked');
});

test('a reader searches, pages and sorts the connections of its account only', async ({
  page,
  signIn,
  visit,
  connectAs,
}) => {
  const id = unique('worker');
  await connectAs('empty', { name: `${id}-foreign` });
  await Promise.all(Array.from({ length: 26 }, (_, i) => connectAs('app', { name: `${id}-${i}` })));
  const last = await connectAs('app', { name: `${id}-last` });
  last.subscribe(id);
  await last.flush();
  const rows = page.getByRole('row', { name: id });

  await signIn('reader', '/connections');
  await page.getByRole('searchbox').fill(id.toUpperCase());
  await expect(page.getByText('1–25 of 27')).toBeVisible();
  await page.getByRole('button', { name: 'Next page' }).click();
  await expect(rows).toContainText([id, `${id}-last`]);
  await expect(rows).toHaveCount(2);
  await page.getByLabel('Order').selectOption('subs');
  await expect(rows.first()).toContainText(`${id}-last`);

  await visit('/servers');
  await expect(page.getByText('This page is for the system account')).toBeVisible();
});

test('charts begin before the page was opened, and the meta leader steps down', async ({ page, signIn }) => {
  const opened = Date.now();
  await signIn('admin', '/servers/east-2');
  const since = page.getByRole('figure', { name: 'Memory use' }).locator('time');
  await expect.poll(async () => Date.parse((await since.getAttribute('datetime')) ?? '')).toBeLessThan(opened);

  const leader = page.getByRole('region', { name: 'JetStream' }).getByRole('link');
  const former = await leader.innerText();
  await leader.click();
  await expect(page.getByRole('heading', { name: former })).toBeVisible();
  await expectAccessible(page);
  await act(page, 'Step down');
  await expect(leader).not.toHaveText(former);
});

test('the operator of a cluster without accounts sees its servers and disks, and kicks', async ({
  page,
  signIn,
  ownServer,
  connectAs,
}) => {
  const ports = await Promise.all([freePort(), freePort()]);
  const start = (index: number) =>
    ownServer(`server_name: open-${index}
      jetstream { store_dir: $STORE }
      cluster { name: open, listen: "127.0.0.1:${ports[index]}", routes: ["nats://127.0.0.1:${ports[1 - index]}"] }`);
  const [near, far] = await Promise.all([start(0), start(1)]);
  const victim = await connectAs('app', { servers: far.natsUrl, name: 'victim', reconnect: false });

  await signIn('app', '/servers/open-1', near);
  await expect(page.getByRole('region', { name: 'JetStream' })).toContainText('Free on the disk');
  await expect(page.getByRole('navigation', { name: 'Main' })).toContainText(/Servers.*Streams/);
  await expectAccessible(page);
  await page.getByRole('link', { name: 'Show connections' }).click();
  await button(page, 'victim').click();
  await act(page, 'Kick');
  await victim.closed();
});
