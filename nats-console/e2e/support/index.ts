import { randomBytes } from 'node:crypto';
import AxeBuilder from '@axe-core/playwright';
import { type ConnectionOptions, connect, type NatsConnection, wsconnect } from '@nats-io/transport-node';
import { test as base, expect, type Page } from '@playwright/test';
import { type Server, startServer } from './servers';

export { accounts, freePort, type Server, startCluster, startServer } from './servers';
export { expect };

export type User = 'admin' | 'observer' | 'app' | 'reader' | 'watcher' | 'empty' | 'device';

/** Opens a dialog, and so fails the test, if a page treats it as HTML. */
export const hostile = '<img src=x onerror=alert(1)>';

/** A name that no other test uses. */
export const unique = (prefix: string) => `${prefix}_${randomBytes(4).toString('hex')}`;

export async function expectAccessible(page: Page) {
  await expect(page.locator('[aria-busy=true]')).toHaveCount(0);
  // In the page itself: the default opens a second one, to join the results of frames.
  expect((await new AxeBuilder({ page }).setLegacyMode().analyze()).violations).toEqual([]);
}

interface Fixtures {
  /** Loads the console at a path such as `/streams`, and signs in. */
  signIn: (user: User, path?: string, server?: Server) => Promise<void>;
  /** Goes to a path without a reload, which would sign out. */
  visit: (path: string) => Promise<void>;
  /** A connection that is closed after the test. */
  connectAs: (user: User, options?: ConnectionOptions) => Promise<NatsConnection>;
  /** A further server, which is stopped after the test. */
  ownServer: (config: string) => Promise<Server>;
  /** Page errors, policy violations, dialogs and requests to other hosts. A test fails unless it ends empty. */
  violations: string[];
}

export const test = base.extend<Fixtures>({
  baseURL: process.env.CONSOLE_URL,

  violations: [
    async ({ context, baseURL }, use) => {
      const violations: string[] = [];
      const ownHosts = ['', '127.0.0.1', baseURL && new URL(baseURL).hostname];
      const checkHost = (url: string) => {
        if (!ownHosts.includes(new URL(url).hostname)) violations.push(`Request to another host: ${url}`);
      };
      context.on('request', (request) => checkHost(request.url()));
      context.on('page', (page) => page.on('websocket', (socket) => checkHost(socket.url())));
      context.on('weberror', (error) => violations.push(`Page error: ${error.error().stack}`));
      context.on('console', (message) => {
        if (/Content.Security.Policy|Trusted(HTML|Script)/i.test(message.text())) violations.push(message.text());
      });
      context.on('dialog', (dialog) => {
        violations.push(`Dialog: ${dialog.message()}`);
        return dialog.dismiss();
      });
      await use(violations);
      expect(violations).toEqual([]);
    },
    { auto: true },
  ],

  signIn: async ({ page, baseURL }, use) => {
    await use(async (user, path = '/', server = undefined) => {
      // A change of the fragment alone would keep the previous user signed in.
      await page.goto('about:blank');
      await page.goto(`${server?.consoleUrl ?? baseURL}#${path}`);
      await page.getByLabel('User', { exact: true }).fill(user);
      await page.getByRole('textbox', { name: 'Password', exact: true }).fill(user);
      await page.getByRole('button', { name: 'Sign in', exact: true }).click();
      await expect(page.getByRole('navigation', { name: 'Main' })).toBeVisible();
    });
  },

  visit: async ({ page }, use) => {
    await use(async (path) => {
      await page.goto(new URL(`#${path}`, page.url()).href);
    });
  },

  connectAs: async ({ baseURL }, use) => {
    const connections: NatsConnection[] = [];
    await use(async (user, options) => {
      const all = { servers: process.env.CONSOLE_NATS_URL, user, pass: user, ...options };
      const webSocket = new URL('ws', baseURL).href.replace(/^http/, 'ws');
      const connection = await (all.servers ? connect(all) : wsconnect({ ...all, servers: webSocket }));
      connections.push(connection);
      return connection;
    });
    await Promise.all(connections.map((connection) => connection.close()));
  },

  // biome-ignore lint/correctness/noEmptyPattern: Playwright reads a fixture's dependencies from this pattern
  ownServer: async ({}, use) => {
    const servers: Server[] = [];
    await use(async (config) => {
      const server = await startServer(config);
      servers.push(server);
      return server;
    });
    await Promise.all(servers.map((server) => server.stop()));
  },
});
