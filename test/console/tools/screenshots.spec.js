import { grpcConnection, nacosClient } from '../kit/clients.js';
import { expect, test } from '../kit/fixtures.js';
import { pagesOf, phone } from '../kit/pages.js';

const services = 'orders payments cart catalog checkout gateway inventory mailer pricing reviews search shipping'.split(
  ' ',
);
const drained = { service: 'orders', cluster: 'eu-west', ip: '10.8.0.12', port: 8080 };

/** A small shop whose instances a real client keeps alive, and two databases that refuse their probes. */
async function seed(cluster, client) {
  await cluster.call(
    'PUT /namespace',
    { namespace: 'staging', reason: 'release 4.2' },
    { name: 'Staging', description: 'Release candidates' },
  );
  await cluster.call('POST /users', { reason: 'joined the team' }, { user: 'mei', password: 'only-for-screenshots' });
  await cluster.call('PUT /role', { user: 'mei', role: 'on-call', reason: 'rotation' });
  await cluster.call('PUT /permission', { role: 'on-call', resource: 'public:*:*', action: 'rw', reason: 'rotation' });
  for (const [s, service] of services.entries()) {
    for (let i = 0; i < 5 + ((s * 5) % 7); i++) {
      const metadata = { version: i === 2 ? '4.2.0' : '4.1.7', zone: 'abc'[i % 3] };
      await client.registerInstance(service, {
        ip: `10.8.${s}.${11 + i}`,
        port: 8080,
        clusterName: i < 3 ? 'eu-west' : 'us-east',
        metadata,
      });
    }
  }
  for (const service of ['payments', 'search'])
    await cluster.call(
      'PUT /instance',
      { service, cluster: 'eu-west', ip: '127.0.0.9', port: 3306 },
      { ephemeral: false },
    );
  await expect.poll(async () => (await cluster.call('GET /cluster')).unhealthy).toBe(2);
  await cluster.call('PUT /override', { ...drained, reason: 'kernel upgrade' }, { enabled: false });
  await client.selectInstances(drained.service);
}

async function shoot(page, name) {
  for (const colorScheme of ['dark', 'light']) {
    await page.emulateMedia({ colorScheme });
    await expect(page.locator('html')).toHaveAttribute('data-mantine-color-scheme', colorScheme);
    await page.screenshot({ path: `../../docs/screenshots/${name}-${colorScheme}.png`, animations: 'disabled' });
  }
}

test('screenshots are written to docs/screenshots', async ({ ui, page, cluster }) => {
  const client = await nacosClient(cluster);
  await seed(cluster, client);
  await page.goto(cluster.nodes[0].url);
  await ui.loaded();
  await shoot(page, 'login');
  const connections = cluster.nodes.map((node, i) => grpcConnection(node, services[i]));
  for (const [name, path] of pagesOf(drained)) {
    await ui.open(path);
    await expect(ui.connection).toHaveText('Live');
    await shoot(page, name);
  }
  await ui.button('Edit').first().click();
  await shoot(page, 'override');
  await ui.button('Cancel').click();
  await ui.button('English / 中文').click();
  await page.setViewportSize(phone);
  await shoot(page, 'phone');
  connections.forEach((connection) => connection.destroy());
  await client.close();
});
