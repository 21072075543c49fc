// The node decides what stops a change. A dialog asks for exactly the stops of the API's plan.
import { expectAccessible } from '../kit/axe.js';
import { expect, test } from '../kit/fixtures.js';
import { at } from '../kit/pages.js';

test.use({ clusterOptions: { size: 1 } });

const [first, second] = ['127.41.0.1', '127.41.0.2'];

/** Registers a service in a namespace of its own, with a consumer. Returns the key of its first instance. */
async function consumed({ cluster, connect }, namespace, ips) {
  const key = { namespace, service: 'cart', port: 8080 };
  for (const ip of ips) await cluster.register({ ...key, ip });
  await connect(cluster, 'billing', { namespace }).subscribe(key);
  return { ...key, ip: ips[0] };
}

async function openDrain({ ui, cluster }, key) {
  await ui.open(at('/service', { namespace: key.namespace, service: key.service }));
  await ui.openDialog('Drain', ui.row(key.ip));
  return cluster.call('GET /drain/plan', key);
}

async function startRelease({ cluster, listen }, namespace) {
  const key = { namespace, dataId: 'orders.yaml' };
  await cluster.publish({ ...key, content: 'size: 1\n' });
  const held = await listen(key, 2);
  await cluster.publish({ ...key, content: 'size: 2\n', gray: { name: 'beta', rule: '127.0.0.11' } });
  await expect.poll(held).toEqual(['size: 2\n', 'size: 1\n']);
  await expect.poll(async () => (await cluster.call('GET /config/rollout', key)).current).toBe(2);
  return { key, held };
}

async function openPromotion({ ui, cluster }, key) {
  await ui.open(at('/config', key));
  await ui.openDialog('Promote');
  return cluster.call('POST /configs/plan', {}, { changes: [{ action: 'promote', ...key, gray: { name: 'beta' } }] });
}

/** Each opens a dialog, and returns the API's plan of the same change. */
const scenarios = [
  {
    title: 'an outage for a live consumer',
    names: ['outage'],
    open: async (kit) => openDrain(kit, await consumed(kit, 'outage', [first])),
  },
  {
    title: 'a drain below the minimum',
    names: ['below-minimum'],
    async open(kit) {
      const key = await consumed(kit, 'minimum', [first, second]);
      const { namespace, service } = key;
      await kit.cluster.call('PUT /service/minimum', { namespace, service }, { minInstances: 2 });
      return openDrain(kit, key);
    },
  },
  {
    title: 'a failover',
    names: ['failover'],
    async open(kit) {
      const key = await consumed(kit, 'failover', [first]);
      await kit.cluster.register({ ...key, namespace: 'spare', ip: second });
      await kit.cluster.call('PUT /fallback', { namespace: key.namespace }, { sources: ['spare'] });
      return openDrain(kit, key);
    },
  },
  {
    title: 'a harmless drain',
    names: [],
    open: async (kit) => openDrain(kit, await consumed(kit, 'harmless', [first, second])),
  },
  {
    title: 'a lost canary',
    names: ['lost-canary'],
    async open(kit) {
      const { key, held } = await startRelease(kit, 'canary');
      held.close(0);
      await expect.poll(async () => (await kit.cluster.call('GET /config/rollout', key)).total).toBe(1);
      return openPromotion(kit, key);
    },
  },
  {
    title: 'a later change',
    names: ['later-change'],
    async open(kit) {
      const { key } = await startRelease(kit, 'later');
      await kit.cluster.publish({ ...key, content: 'size: 1\nqueue: 2\n' });
      return openPromotion(kit, key);
    },
  },
  {
    title: 'a conflict marker in a new text',
    names: ['syntax'],
    async open({ ui, cluster }) {
      const key = { namespace: 'marker', dataId: 'db.properties' };
      await cluster.publish({ ...key, content: 'pool=1' });
      await ui.open(at('/config', key));
      const content = '<<<<<<< HEAD\npool=2\n=======\npool=3\n>>>>>>> main\n';
      await ui.editor.press('Control+a');
      await ui.editor.press('Delete');
      await ui.page.keyboard.insertText(content);
      await ui.openDialog('Review and publish');
      await expect(ui.plan).toContainText('Replaces revision');
      return cluster.call('POST /configs/plan', {}, { changes: [{ action: 'publish', ...key, content }] });
    },
  },
];

for (const { title, names, open } of scenarios)
  test(`${title} has the stops of the API's plan`, async ({ ui, cluster, connect, listen }) => {
    const { errors = [], stops = [], questions = [] } = await open({ ui, cluster, connect, listen });
    const planned = [...errors, ...stops, ...questions];
    await expect(ui.plan).toHaveAttribute('aria-busy', 'false');
    await expect(ui.plan.getByRole('checkbox')).toHaveCount(names.length);
    expect([...new Set(planned.map(({ name }) => name))]).toEqual(names);
    await ui.shoot(`stop-${names[0] ?? 'none'}-en`);
    for (const { name, message } of planned) {
      await expect(ui.stop(name)).toContainText(message);
    }
    for (const name of names) await ui.pass(name);
    await ui.confirm();
  });

test('a tick does not carry over to other stops, and an undo passes none', async ({ ui, cluster, connect }) => {
  const key = await consumed({ cluster, connect }, 'carried', [first, second]);
  const { namespace, service } = key;
  await cluster.call('PUT /service/minimum', { namespace, service }, { minInstances: 2 });
  await openDrain({ ui, cluster }, key);
  await ui.pass('below-minimum');
  await expectAccessible(ui.page, 'a stop');
  await cluster.call('PUT /service/minimum', { namespace, service }, { minInstances: 3 });
  await expect(ui.stop('below-minimum')).toContainText('3');
  await ui.pass('below-minimum');
  await cluster.call('DELETE /instance', { ...key, ip: second });
  await ui.pass('outage');
  await ui.confirm();

  await ui.change('Enable');
  await ui.button('Undo').click();
  await expect(ui.result.getByRole('alert')).toContainText('This needs a confirmation');
  expect(await cluster.call('GET /instance', key)).toMatchObject({ enabled: true });
});

test('a stop has a Chinese label', async ({ browser, watch, cluster, connect, listen }) => {
  const ui = watch(await browser.newPage({ locale: 'zh-CN' }));
  const { namespace, service } = await consumed({ cluster, connect }, 'chinese', [first]);
  await ui.open(at('/service', { namespace, service }));
  await ui.openDialog('下线');
  await ui.consent('确认不保留任何可用实例');
  await ui.shoot('stop-outage-zh');

  const { key } = await startRelease({ cluster, listen }, namespace);
  await cluster.publish({ ...key, content: 'size: 1\nqueue: 2\n' });
  await ui.open(at('/config', key));
  await ui.openDialog('全量发布');
  await ui.consent('确认撤销之后的修改');
  await ui.shoot('stop-later-change-zh');
  await ui.page.close();
});

test('the plan of a 1.4.0 node needs only a plain confirmation', async ({ ui, page, cluster, connect, listen }) => {
  await page.route(/\/(drain|configs)\/plan/, async (route) => {
    const json = await (await route.fetch()).json();
    for (const list of ['stops', 'strictStops', 'questions', 'errors']) delete json[list];
    await route.fulfill({ json });
  });
  await page.route('**/config/rollout?*', (route) =>
    route.request().method() === 'POST' ? route.fulfill({ status: 405 }) : route.continue(),
  );
  await openDrain({ ui, cluster }, await consumed({ cluster, connect }, 'older', [first]));
  await expect(ui.plan).toContainText('This node is too old');
  await ui.confirm();

  const { key, held } = await startRelease({ cluster, listen }, 'older');
  await cluster.publish({ ...key, content: 'size: 1\nqueue: 2\n' });
  await openPromotion({ ui, cluster }, key);
  await expect(ui.plan).toContainText(/Promoting undoes that change.*This node is too old/);
  await ui.confirm();
  await expect.poll(held).toEqual(['size: 2\n', 'size: 2\n']);
  await expect(ui.panel('Rollout')).toContainText('2 of 2 current');
  await page.unrouteAll({ behavior: 'wait' });
});

test('the end of a host’s drain covers an instance that has crashed meanwhile', async ({ ui, cluster }) => {
  const ip = '127.41.1.1';
  const key = { namespace: 'rebooted', service: 'cart', ip, port: 8080 };
  const shortLived = { 'preserved.heart.beat.timeout': '2000', 'preserved.ip.delete.timeout': '3000' };
  for (const ip of [key.ip, second]) await cluster.register({ ...key, ip });
  await ui.open(at('/host', { ip }));
  await ui.change('Drain host');
  await cluster.register(key, { metadata: { ...shortLived, 'preserved.heart.beat.interval': '1000' } });
  await expect.poll(async () => (await cluster.call('GET /instances', { ip })).total).toBe(0);
  expect(await cluster.call('GET /override', key)).toMatchObject({ enabled: false });

  await ui.open(at('/host', { ip }));
  await ui.change('Enable host');
  await expect(ui.progress).toContainText(/^done/);
  await cluster.register(key);
  expect(await cluster.call('GET /instance', key)).toMatchObject({ enabled: true });
});

test('the deletion of a namespace names what depends on it', async ({ ui, cluster }) => {
  const key = { namespace: 'retired', dataId: 'orders.yaml' };
  await cluster.call('PUT /namespace', { namespace: key.namespace }, {});
  await cluster.publish({ ...key, content: 'size: 1\n' });
  await ui.open(at('/namespaces'));
  await expect(ui.row('retired')).toContainText('no instances');

  await cluster.call('POST /configs/changes', {}, { changes: [{ action: 'delete', ...key }] });
  await expect(ui.row('retired')).toContainText(/0.*history.*no instances/);
  await ui.openDialog('Delete', ui.row('retired'));
  await expect(ui.stop('dependents')).toContainText('retired/DEFAULT_GROUP/orders.yaml');
  await ui.pass('dependents');
  await ui.confirm();
  await expect(ui.row('retired')).toHaveCount(0);
});
