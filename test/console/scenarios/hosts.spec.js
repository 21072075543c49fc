import { expectAccessible } from '../kit/axe.js';
import { readList } from '../kit/clients.js';
import { daily, expect, test } from '../kit/fixtures.js';

/** A service in a namespace, with an instance at ip and a spare one. */
async function deploy(cluster, namespace, service, ip) {
  for (const at of [ip, '127.41.0.200']) await cluster.register({ namespace, service, ip: at });
  await cluster.sync();
  return (app) => readList(cluster, cluster.nodes[0], service, app, { namespaceId: namespace });
}

test("a host's page shows who still has it in any namespace, also after a reload", async ({ ui, page, cluster }) => {
  const ip = '127.41.0.1';
  const prod = await deploy(cluster, 'host-prod', 'ledger', ip);
  const stage = await deploy(cluster, 'host-stage', 'ledger', ip);
  await Promise.all([prod('slow-billing'), stage('quick-cart')]);
  const progress = ui.panel('Who still has this host');
  const green = ui.main.locator('.notice[data-tone=good], [aria-label=Progress] [data-tone=good]');

  await ui.open(`/host?ip=${ip}`);
  await ui.change('Drain host');
  await stage('quick-cart');
  await ui.open(`/host?ip=${ip}`, cluster.nodes[1]);
  await expect(progress).toContainText(/waiting1 of 2 consumers up to date.*slow-billing · ledger \(host-prod\)/);
  await expect(green).toHaveCount(0);
  await ui.shoot('host-waiting');
  await prod('slow-billing');
  await expect(green).toHaveText('done');

  await page.route('**/host/drain/wait?*', (route) => route.abort());
  await expect(progress).toContainText('This node does not answer');
  await expect(green).toHaveCount(0);
  await page.unrouteAll();

  await cluster.call('DELETE /host/drain', { ip, namespace: 'host-stage' });
  await expect(progress).toContainText(/Only a part of this host is drained.*done for a part/);
  await expect(green).toHaveCount(0);
  await ui.change('Enable host');
  expect((await cluster.call('GET /overrides', { ip })).items).toEqual([]);
  await expect(progress).toHaveCount(0);
});

test('a drain of a host is not green for one who sees only a part of it', daily, async ({ ui, page, cluster }) => {
  const ip = '127.41.0.2';
  await deploy(cluster, 'seen', 'ledger', ip);
  const unseen = await deploy(cluster, 'unseen', 'ledger', ip);
  await unseen('slow-billing');
  await cluster.call('PUT /host/drain', { ip }, {});
  const account = await cluster.createUser('host-viewer', 'seen:*:*', 'r');
  await cluster.sync();
  await page.goto(`${cluster.nodes[0].url}/ui/host?ip=${ip}`);
  await ui.logIn(account);
  await expect(ui.panel('Who still has this host')).toContainText(/done for a part.*that your account may read/);
  await expect(ui.button('End override')).toHaveCount(0);
});

test('the drain of an evicted instance is ended from its row', async ({ ui, cluster }) => {
  const key = { service: 'rebooting', ip: '127.41.0.3', port: 8080 };
  const timeouts = { 'preserved.heart.beat.timeout': '1000', 'preserved.ip.delete.timeout': '2000' };
  await cluster.register(key, { metadata: { ...timeouts, 'preserved.heart.beat.interval': '500' } });
  await cluster.call('PUT /drain', key, { reason: 'kernel update' });
  await ui.open('/overrides');
  await expect.poll(async () => (await cluster.call('GET /instances', key)).total).toBe(0);
  await ui.change('End override', ui.row('rebooting'));
  await expect(ui.progress).toContainText(/^done/);
  await cluster.register(key);
  expect(await cluster.call('GET /instance', key)).toMatchObject({ enabled: true });
});

test('a person adds an instance with its check, removes it, and is named for both', async ({ ui, page, cluster }) => {
  const service = { namespace: 'by-hand', service: 'database' };
  const { port } = new URL(cluster.nodes[0].url);
  await cluster.call('PUT /service', service, {});
  await cluster.sync();
  await ui.open('/service?namespace=by-hand&service=database');
  await expect(ui.panel('Instances')).toContainText('press Add instance');
  await ui.openDialog('Add instance');
  await ui.field('Protocol', ui.dialog).selectOption('HTTP');
  await expectAccessible(page, 'add instance');
  await ui.confirm({ 'IP or host name': ' 127.0.0.1 ', Port: port, Path: '/ui/', Reason: 'new replica' });
  expect((await cluster.call('GET /service', service)).clusters).toMatchObject([
    { name: 'DEFAULT', checker: { type: 'HTTP', path: '/ui/' } },
  ]);
  expect((await cluster.call('GET /instances', service)).items).toMatchObject([
    { ip: '127.0.0.1', port: Number(port), owner: 'persistent' },
  ]);

  await ui.openDialog('Remove');
  await ui.consent('Leave no available instance');
  await ui.confirm({ Reason: 'wrong rack' });
  await ui.open('/changes?in=by-hand&kind=instances');
  await expect(ui.panel('Timeline').getByRole('listitem')).toHaveText([
    /deregistered by admin.*wrong rack/,
    /registered by admin.*new replica/,
  ]);
});

test('instances are found by their service and by the start of their address', daily, async ({ ui, page, cluster }) => {
  await cluster.register({ service: 'findable', ip: '127.42.1.1' });
  await cluster.register({ service: 'other', ip: '127.42.2.1' });
  await cluster.sync();
  await ui.open('/instances');
  for (const [text, rows] of [
    ['FINDab', [/findable/]],
    ['127.42.', [/findable/, /other/]],
    ['127.42.2', [/other/]],
  ]) {
    await page.getByRole('searchbox').fill(text);
    await expect(ui.main.locator('tbody tr')).toHaveText(rows);
  }
});
