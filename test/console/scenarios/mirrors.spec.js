import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readList } from '../kit/clients.js';
import { Console, daily, expect, test as base, withCluster } from '../kit/fixtures.js';

const own = { namespace: 'public', service: 'tax', ip: '127.41.0.1' };
const remote = { ...own, ip: '127.42.0.1' };

/** Restarts a cluster's node with a link to another. */
async function link(cluster, other, to) {
  const [node] = cluster.nodes;
  const [server, token] = [other.nodes[0].url, join(cluster.dir, 'token')];
  const settings = {
    name: 'sites',
    servers: [server],
    'token-file': token,
    mirror: [{ from: 'public', to }],
    lend: ['public'],
  };
  const created = await other.call(
    'POST /tokens',
    {},
    { name: 'link', namespaces: ['public', 'east', 'west'], action: 'r', ttl: '1h' },
  );
  writeFileSync(token, created.secret, { mode: 0o600 });
  node.flags.config = join(cluster.dir, 'settings.yaml');
  writeFileSync(node.flags.config, JSON.stringify({ links: [settings] }));
  await node.kill();
  await node.start();
}

// eslint-disable-next-line no-empty-pattern -- Playwright reads the dependencies of a fixture from this pattern
const site = ({}, use) => withCluster({ size: 1, auth: true }, use);

const test = base.extend({
  east: site,
  west: site,
  async ui({ page, east, west }, use) {
    await Promise.all([east.register(own), west.register(remote)]);
    await link(east, west, 'west');
    await link(west, east, 'east');
    for (const [cluster, mirror] of [
      [east, 'west'],
      [west, 'east'],
    ]) {
      await expect.poll(async () => (await cluster.call('GET /links')).mirrors?.[0]?.state).toBe('live');
      await cluster.call('PUT /fallback', { namespace: 'public' }, { sources: [mirror] });
    }
    await use(new Console(page, east));
  },
});

test('a mirror is listed and takes only drains, and a wait names its link', async ({ ui, east, west }) => {
  await ui.open('/nodes');
  await expect(ui.row('west', ui.panel('Mirrors'))).toContainText(/sites.*public.*live/);
  await ui.link('west').click();
  await expect(ui.main).toContainText('Read-only: link sites');
  await expect(ui.button('New service')).toHaveCount(0);
  await ui.link('tax').click();
  await expect(ui.main.locator('button.change')).toHaveText(['Drain']);
  await ui.shoot('mirror-service-en');
  await ui.drainLast(ui.row(remote.ip));
  await ui.change('Enable', ui.row(remote.ip));

  await east.register({ ...own, service: 'cart' });
  await expect.poll(async () => (await west.call('GET /instances', { service: 'cart' })).total).toBe(1);
  await ui.open('/service?service=cart');
  await readList(west, west.nodes[0], 'cart', 'billing');
  await ui.drainLast(ui.row(own.ip));
  await expect(ui.progress).toContainText(/billing · link sites.*has not confirmed the change: sites/);
});

test('a stale mirror shows in problems and plans, within permissions', daily, async ({ ui, page, east, west }) => {
  await west.nodes[0].kill();
  await ui.open('/');
  await expect(ui.main).toContainText(/Mirror west of link sites is stale.*Cause/);
  await expect(ui.green).toHaveCount(0);
  await ui.shoot('mirror-overview-en');
  await ui.open('/service?service=tax');
  await ui.button('Drain').click();
  await expect(ui.stop('stale-failover')).toContainText('west');
  await ui.pass('stale-failover');
  await ui.confirm();
  await page.evaluate(() => localStorage.setItem('rollcall-language', 'zh-CN'));
  await ui.open('/namespaces');
  await expect(ui.panel('镜像')).toContainText('已过时');
  await ui.shoot('mirror-namespaces-zh');
  await ui.open('/explain?service=tax');
  await expect(ui.main).toContainText('镜像 west 来自链路 sites，已过时；最近同步于');

  const reader = await east.createUser('reader', 'public:DEFAULT_GROUP:naming/tax', 'r');
  const stranger = await east.createUser('stranger', 'dev:*:*', 'r');
  const mirrorsFor = async (account) => {
    east.token = (await east.call('POST /login', {}, account)).token;
    return (await east.call('GET /problems')).mirrors?.map(({ state, instances, problem }) => [
      state,
      instances,
      problem,
    ]);
  };
  expect(await mirrorsFor(reader)).toEqual([['stale', 0, undefined]]);
  expect(await mirrorsFor(stranger)).toBeUndefined();
});
