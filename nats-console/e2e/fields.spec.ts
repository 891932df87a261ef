import { button, fillIn, test } from './jetstream';
import { expect, expectAccessible } from './support';

test('reads fields as the nats tool does, and shows that before it saves', async ({ page, signIn, stream, jsm }) => {
  await signIn('app', '/streams?view=new');
  await fillIn(page, { Name: stream, Subjects: `${stream}.a, ${stream}.b`, 'Max age': '1h30', 'Max size': '2MB' });
  await expect(page.getByLabel('Max age')).toHaveAccessibleDescription(/must be numbers with units/);
  await fillIn(page, { 'Max age': '6M' });
  await expect(page.getByLabel('Max age')).toHaveAccessibleDescription('Read as 180 days');
  await expect(page.getByLabel('Max size')).toHaveAccessibleDescription('Read as 2,097,152 bytes');
  await expect(page.getByLabel('Subjects')).toHaveAccessibleDescription(`Read as “${stream}.a” and “${stream}.b”`);
  await expectAccessible(page);
  await button(page, 'Create').click();

  await expect(page.getByRole('heading', { name: stream })).toBeVisible();
  expect((await jsm.streams.info(stream)).config).toMatchObject({
    subjects: [`${stream}.a`, `${stream}.b`],
    max_age: 180 * 86_400e9,
    max_bytes: 2 << 20,
  });
});
