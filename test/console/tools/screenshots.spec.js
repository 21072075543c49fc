import { configListener, readList } from '../kit/clients.js';
import { expect, test } from '../kit/fixtures.js';
import { startFleet } from '../kit/fleet.js';
import { at } from '../kit/pages.js';
import { production, seedConfigs, seedShop, spring, springConfig } from '../kit/shop.js';

async function shoot(page, name, colorScheme, clip) {
  await page.emulateMedia({ colorScheme });
  await expect(page.locator('html')).toHaveAttribute('data-mantine-color-scheme', colorScheme);
  await page.screenshot({ path: `../../docs/screenshots/${name}-${colorScheme}.png`, animations: 'disabled', clip });
}

test('screenshots are written to docs/screenshots', async ({ ui, page, cluster, connect }) => {
  await seedShop(cluster);
  await seedConfigs(cluster);
  const listeners = await Promise.all(cluster.nodes.map((node) => configListener(cluster, node, springConfig)));
  for (const [i, app] of ['gateway', 'gateway', 'checkout', 'checkout', 'invoicing'].entries())
    await connect(cluster, app, { namespace: production.id, ip: `127.21.0.${i + 1}` }).subscribe(spring);
  await readList(cluster, cluster.nodes[0], spring.service, 'warehouse', { namespaceId: production.id });
  const drained = { ...spring, cluster: 'hangzhou', ip: '127.20.1.3', port: 8080, reason: 'kernel upgrade' };
  await cluster.call('PUT /override', drained, { enabled: false });
  await ui.open(at('/service', spring));
  await expect(ui.connection).toHaveText('Live');
  await expect(ui.current).toHaveText('5 of 6 consumers current');
  await shoot(page, 'service', 'light');
  await cluster.register({ ...spring, cluster: 'hangzhou', ip: '127.20.1.13' });
  await ui.tab('Consumers').click();
  await expect(ui.row('warehouse')).toContainText('Lacks');
  await expect(ui.current).toHaveText('5 of 6 consumers current');
  await shoot(page, 'consumers', 'light', { x: 208, y: 56, width: 1158, height: 510 });
  await readList(cluster, cluster.nodes[0], spring.service, 'warehouse', { namespaceId: production.id });

  const fleet = await startFleet(cluster, connect, 'shop');
  await connect(cluster, 'loyalty', { namespace: 'shop', ip: '127.30.9.9' }).subscribe({
    service: 'member',
    group: 'CRM',
  });
  fleet.payment.forEach((client) => client.destroy());
  await ui.open(at('/', { namespace: 'shop' }));
  await expect(ui.panel('Problems').getByRole('listitem')).toHaveCount(2);
  await expect(ui.panel('Recent changes')).toContainText('disconnected');
  await shoot(page, 'overview', 'light');
  await ui.open(at('/service', { namespace: 'shop', service: 'order', tab: 'dependencies' }));
  await expect(ui.graph).toContainText('down');
  await ui.panel('Dependencies').screenshot({ path: '../../docs/screenshots/graph-light.png' });

  await ui.open(at('/config', springConfig));
  await expect(ui.panel('Rollout')).toContainText('3 of 3 current');
  await ui.append('connection-timeout', '\nminimum-idle: 5');
  await shoot(page, 'config', 'dark');
  await ui.button('Review and publish').click();
  await expect(ui.diff).toHaveCount(1);
  await shoot(page, 'publish', 'light');
  listeners.forEach((listener) => listener.close());
});
