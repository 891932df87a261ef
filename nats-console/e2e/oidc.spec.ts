import { createAccount } from '@nats-io/jwt';
import { startProvider } from './identity-provider';
import { button } from './jetstream';
import { expect, test } from './support';
import { startCallout } from './support/callout';

const CONTINUE = 'Continue with 127.0.0.1';
const consoleOf = (issuer: string) =>
  `console { listen: "127.0.0.1:-1", oidc { issuer: "${issuer}", client_id: console } }`;

test('says that the provider has refused or failed', async ({ page, ownServer }) => {
  const provider = await startProvider('token');
  const server = await ownServer(`authorization { token: token, timeout: 60 }\n${consoleOf(provider.issuer)}`);
  await page.goto(server.consoleUrl);

  for (const [error, text] of Object.entries({
    access_denied: 'has refused the sign-in (access_denied). Sign in as another user',
    server_error: 'has failed (server_error). Try again',
  })) {
    provider.answers.error = error;
    await button(page, CONTINUE).click();
    await expect(page.getByRole('alert')).toContainText(`The identity provider 127.0.0.1 ${text}`);
  }

  provider.stop();
  await button(page, CONTINUE).click();
  await expect(page.getByRole('alert')).toContainText('The identity provider 127.0.0.1 cannot be reached');
});

test('signs in through the starter’s callout, and says why that refuses or ends', async ({ page, ownServer }) => {
  test.slow();
  const [provider, issuer] = [await startProvider(''), createAccount()];
  const server = await ownServer(`
    accounts { AUTH { users: [ { user: auth, password: auth } ] }, SHOP {} }
    authorization { timeout: 60, auth_callout { issuer: ${issuer.getPublicKey()}, account: AUTH, auth_users: [ auth ] } }
    ${consoleOf(provider.issuer)}`);
  const stopCallout = await startCallout({
    'nats.servers': server.natsUrl,
    'nats.username': 'auth',
    'nats.password': 'auth',
    'nats.auth-callout.issuer-seed': new TextDecoder().decode(issuer.getSeed()),
    'nats.auth-callout.oidc.issuer-uri': provider.issuer,
    'nats.auth-callout.oidc.audiences': 'nats',
    'nats.auth-callout.oidc.timeout': '30s',
    'nats.auth-callout.oidc.account': 'SHOP',
    'nats.auth-callout.oidc.publish': '>',
    'nats.auth-callout.oidc.subscribe': '_INBOX.>',
  });
  async function signIn(aud: string, seconds: number) {
    provider.answers.accessToken = provider.signed({ sub: 'alice', aud, exp: Math.floor(Date.now() / 1000) + seconds });
    await button(page, CONTINUE).click();
  }
  try {
    await page.goto(server.consoleUrl);

    await signIn('another application', 3600);
    await expect(page.getByRole('alert')).toContainText('the NATS server has refused its access token');

    await signIn('nats', 3600);
    await expect(page.getByRole('banner')).toContainText(/alice.*SHOP/);
    await button(page, 'Sign out').click();

    await signIn('nats', 10);
    await expect(page.getByText('The access token from 127.0.0.1 has expired. Continue with')).toBeVisible();
  } finally {
    await stopCallout();
    provider.stop();
  }
});
