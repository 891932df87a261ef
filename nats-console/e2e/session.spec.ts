import {
  createAccount,
  createOperator,
  createUser,
  encodeAccount,
  encodeOperator,
  encodeUser,
  fmtCreds,
} from '@nats-io/jwt';
import { startProvider } from './identity-provider';
import { expect, expectAccessible, freePort, test, unique } from './support';

test('signs in by keyboard at the view of the URL, and stores nothing', async ({ page, context }) => {
  await page.goto('#/buckets');
  await page.getByLabel('User', { exact: true }).fill('app');
  await page.keyboard.press('Tab');
  await page.keyboard.type('ap\n');
  await expect(page.getByRole('alert')).toContainText('rejected the credentials');
  await page.keyboard.type('p\n');
  await expect(page.getByRole('heading', { name: 'Buckets' })).toBeVisible();

  expect(await context.storageState({ indexedDB: true })).toMatchObject({ cookies: [], origins: [] });
  expect(await page.evaluate(() => sessionStorage.length)).toBe(0);
  await page.getByRole('button', { name: 'Sign out' }).click();
  await expect(page.getByLabel('Password')).toHaveValue('');
});

test('signs in by OpenID Connect and by token, and reports a lost connection', async ({ page, ownServer }) => {
  const token = unique('token');
  const provider = await startProvider(token);
  const config = `authorization { token: ${token}, timeout: 60 }
    console { listen: "127.0.0.1:${await freePort()}", oidc { issuer: "${provider.issuer}", client_id: console } }`;
  const server = await ownServer(config);
  await page.goto(`${server.consoleUrl}#/publish?subject=a`);
  await page.getByRole('button', { name: 'Continue with 127.0.0.1' }).click();
  await page.getByRole('button', { name: 'Sign out' }).click();
  expect(await page.evaluate(() => localStorage.length + sessionStorage.length)).toBe(0);
  provider.stop();

  await page.getByRole('button', { name: 'Token' }).click();
  await page.getByLabel('Token').fill(token);
  await page.keyboard.press('Enter');
  await expect(page.getByRole('heading', { name: 'Publish' })).toBeVisible();
  await server.stop();
  await expect(page.getByRole('alert')).toContainText('The connection was lost');
  await ownServer(config);
  await expect(page.getByRole('alert')).toHaveCount(0);
  await page.getByRole('button', { name: 'Send' }).click();
  await expect(page.getByText('Published to a')).toBeVisible();
});

test('signs in with a credentials file in operator mode', async ({ page, ownServer }) => {
  const [operator, account, user] = [createOperator(), createAccount(), createUser()];
  const limits = { conn: -1, subs: -1, data: -1, payload: -1 };
  const server = await ownServer(`operator: ${await encodeOperator('operator', operator)}
    system_account: ${account.getPublicKey()}
    authorization { timeout: 60 }
    resolver: MEMORY
    resolver_preload { ${account.getPublicKey()}: ${await encodeAccount('system', account, { limits }, { signer: operator })} }`);
  await page.goto(server.consoleUrl);
  await page.getByRole('button', { name: 'Credentials file' }).click();
  await page.getByLabel('Credentials file').setInputFiles({
    name: 'alice.creds',
    mimeType: 'text/plain',
    buffer: Buffer.from(fmtCreds(await encodeUser('alice', user, account), user)),
  });
  await page.getByRole('button', { name: 'Sign in' }).click();
  await expect(page.getByRole('banner')).toContainText(/Servers.*alice.*system/);
});

test('gives a page of another origin no connection', async ({ page, ownServer }) => {
  const [open, foreign] = await Promise.all([ownServer(''), startProvider('')]);
  const connects = () =>
    page.evaluate(
      (url) =>
        new Promise((resolve) =>
          Object.assign(new WebSocket(url), { onopen: () => resolve(true), onerror: () => resolve(false) }),
        ),
      new URL('ws', open.consoleUrl).href,
    );
  await page.goto(open.consoleUrl);
  expect(await connects()).toBe(true);
  await page.goto(foreign.issuer);
  expect(await connects()).toBe(false);
  foreign.stop();
});

test('stays signed in over a reload if asked to, and stores the secret only meanwhile', async ({ page }) => {
  await page.goto('#/buckets');
  await page.getByLabel('Stay signed in').check();
  await expectAccessible(page);
  await page.getByLabel('User', { exact: true }).fill('app');
  await page.keyboard.press('Tab');
  await page.keyboard.type('app\n');
  await expect(page.getByRole('heading', { name: 'Buckets' })).toBeVisible();

  await page.reload();
  await expect(page.getByRole('heading', { name: 'Buckets' })).toBeVisible();
  expect(await page.evaluate(() => localStorage.length + sessionStorage.length)).toBe(0);
  await page.getByRole('button', { name: 'Sign out' }).click();
  await expect(page.getByLabel('Password')).toBeVisible();
  await page.reload();
  await expect(page.getByLabel('Password')).toBeVisible();
});

test('slows sign-ins after failures, and still admits the right password', async ({ page, ownServer, signIn }) => {
  const server = await ownServer('authorization { user: app, password: app, timeout: 60 }');
  await page.goto(server.consoleUrl);
  const millisOfGuess = () =>
    page.evaluate(async () => {
      const start = performance.now();
      const socket = new WebSocket('ws');
      socket.onopen = () => socket.send('CONNECT {"user":"app","pass":"guess"}\r\n');
      await new Promise((resolve) => socket.addEventListener('close', resolve));
      return performance.now() - start;
    });
  for (let i = 0; i < 4; i++) await millisOfGuess();

  expect(await millisOfGuess()).toBeGreaterThan(450);
  await signIn('app', '/publish', server);
});
