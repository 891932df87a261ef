import { type JetStreamManager, jetstreamManager, type StreamConfig } from '@nats-io/jetstream';
import type { Page } from '@playwright/test';
import { test as base, expect, unique } from './support';

interface Fixtures {
  jsm: JetStreamManager;
  /** The name of the test's stream, and the prefix of any others. They are deleted after the test. */
  stream: string;
  /** Creates that stream, and stores each payload on the subject `<stream>.<odd|even>.<sequence>`. */
  fill: (payloads: string[], config?: Partial<StreamConfig>) => Promise<void>;
}

export const test = base.extend<Fixtures>({
  jsm: async ({ connectAs }, use) => use(await jetstreamManager(await connectAs('app'), { timeout: 30_000 })),

  stream: async ({ jsm }, use) => {
    const stream = unique('S');
    await use(stream);
    const own: string[] = [];
    for await (const name of jsm.streams.names()) if (name.startsWith(stream)) own.push(name);
    await Promise.all(own.map((name) => jsm.streams.delete(name)));
  },

  fill: ({ jsm, stream }, use) =>
    use(async (payloads, config) => {
      await jsm.streams.add({ name: stream, subjects: [`${stream}.>`], ...config });
      const js = jsm.jetstream();
      await Promise.all(payloads.map((text, i) => js.publish(`${stream}.${i % 2 ? 'even' : 'odd'}.${i + 1}`, text)));
    }),
});

export const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
export const link = (page: Page, name: string) => page.getByRole('main').getByRole('link', { name, exact: true });
export const sequences = (page: Page) => page.getByRole('link', { name: /^Message \d+$/ });

export async function fillIn(page: Page, fields: Record<string, string>) {
  for (const [label, text] of Object.entries(fields)) await page.getByLabel(label, { exact: true }).fill(text);
}

/** Opens a dialog by its button, and submits it. With a `name`, it must not be possible without typing that. */
export async function act(page: Page, label: string, fields: Record<string, string> = {}, name?: string) {
  await button(page, label).click();
  await fillIn(page, fields);
  const submit = page.locator('dialog [type=submit]');
  if (name) {
    await expect(submit).toBeDisabled();
    await page.getByLabel(`Type ${name} to confirm`).fill(name);
  }
  await submit.click();
}
