import AxeBuilder from '@axe-core/playwright';
import { expect, test } from './support';

const VISITS = [
  { user: 'admin', colorScheme: 'light', paths: ['/', '/servers', '/connections', '/refusals'] },
  { user: 'empty', colorScheme: 'dark', paths: ['/streams', '/buckets', '/publish'] },
] as const;

test.use({ viewport: { width: 390, height: 800 } });

for (const { user, colorScheme, paths } of VISITS) {
  test(`is accessible on a telephone, ${colorScheme}`, async ({ page, signIn }) => {
    await page.emulateMedia({ colorScheme });
    await signIn(user, '/trace');
    for (const path of paths) {
      await page.getByRole('button', { name: 'Menu' }).click();
      const link = page.getByRole('navigation', { name: 'Main' }).locator(`[href="#${path}"]`);
      await link.press('Enter');
      await expect(link).toHaveAttribute('aria-current', 'page');
      await expect(page.locator('[aria-busy=true]')).toHaveCount(0);

      expect((await new AxeBuilder({ page }).analyze()).violations, path).toEqual([]);
      expect(await page.evaluate(() => document.documentElement.scrollWidth), path).toBe(390);
    }
  });
}
