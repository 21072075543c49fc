import { configListener } from '../kit/clients.js';
import { expect, test } from '../kit/fixtures.js';
import { production, seedConfigs, seedShop, spring, springConfig } from '../kit/shop.js';

const at = (path, query) => `${path}?${new URLSearchParams(query)}`;

async function shoot(page, name, colorScheme) {
  await page.emulateMedia({ colorScheme });
  await expect(page.locator('html')).toHaveAttribute('data-mantine-color-scheme', colorScheme);
  await page.screenshot({ path: `../../docs/screenshots/${name}-${colorScheme}.png`, animations: 'disabled' });
}

test('screenshots are written to docs/screenshots', async ({ ui, page, cluster }) => {
  await seedShop(cluster);
  await seedConfigs(cluster);
  const listeners = await Promise.all(cluster.nodes.map((node) => configListener(cluster, node, springConfig)));
  const drained = { ...spring, cluster: 'hangzhou', ip: '127.20.1.3', port: 8080, reason: 'kernel upgrade' };
  await cluster.call('PUT /override', drained, { enabled: false });
  for (const [name, path] of Object.entries({
    overview: at('/', { namespace: production.id }),
    service: at('/service', spring),
  })) {
    await ui.open(path);
    await expect(ui.connection).toHaveText('Live');
    await shoot(page, name, 'light');
  }

  await ui.open(at('/config', springConfig));
  await expect(ui.panel('Rollout')).toContainText('3 of 3 current');
  await ui.append('connection-timeout', '\nminimum-idle: 5');
  await shoot(page, 'config', 'dark');
  await ui.button('Review and publish').click();
  await expect(ui.diff).toHaveCount(1);
  await shoot(page, 'publish', 'light');
  listeners.forEach((listener) => listener.close());
});
