// The questions of the person on call, asked of a shop of sixteen applications.
import AxeBuilder from '@axe-core/playwright';
import { readList } from '../kit/clients.js';
import { inParallel } from '../kit/cluster.js';
import { expect, test } from '../kit/fixtures.js';
import { startFleet } from '../kit/fleet.js';
import { at } from '../kit/pages.js';

// A cluster of its own, since the overview shows the problems of all namespaces.
test.use({ clusterOptions: { size: 3 } });

const inChinese = (page) => page.addInitScript(() => localStorage.setItem('rollcall-language', 'zh-CN'));
const firstCells = (within) => within.getByRole('row').locator(':scope > :is(td, [role=cell]):first-child');

test('the overview is not green while a request fails or a member is down', async ({ ui, page, cluster }) => {
  await ui.open('/');
  await expect(ui.green).toBeVisible();
  await page.route('**/api/v1/problems?*', (route) => route.abort());
  await expect(page.getByRole('alert')).toContainText('It is not known whether there are problems');
  await expect(ui.green).toHaveCount(0);
  await page.unrouteAll({ behavior: 'wait' });
  await expect(ui.green).toBeVisible();

  const silent = (await cluster.byRole()).findLast((node) => node !== cluster.nodes[0]);
  await silent.kill();
  await expect(ui.main).toContainText(`the clients of ${silent.id} are not known`);
  await expect(ui.green).toHaveCount(0);
  await ui.button('English / 中文').click();
  await expect(ui.main).toContainText(`无法得知 ${silent.id} 上的客户端`);
  await silent.start();
  await expect(ui.green).toBeVisible();
});

test('each question takes at most three clicks from the overview', async ({ ui, page, cluster, connect }) => {
  const namespace = 'questions';
  const fleet = await startFleet(cluster, connect, namespace);
  const overview = () => ui.open(at('/', { namespace }));
  // A node knows a Java consumer's list only after the push that follows its subscription by half a second.
  // The wait is not done while a node has lately restarted, so only its counts matter.
  await expect
    .poll(() => cluster.call('GET /subscribers/wait', { namespace, service: 'order', timeout: '3s' }))
    .toMatchObject({ current: 10, total: 10 });

  // Which list does a consumer hold? Who depends on this service, and what does it depend on?
  fleet.invoicing[0].deaf = true;
  await cluster.register({ namespace, service: 'order', ip: '127.30.1.1' });
  await overview();
  await ui.tile('Services').click();
  await ui.link('order', page.getByRole('table')).click();
  await ui.current.click();
  await expect(ui.panel('Consumers').getByRole('row').nth(1)).toContainText(
    /^invoicing.*behind.*Lacks 127\.30\.1\.1:8080/,
  );
  await ui.tab('Dependencies').click();
  await page.reload();
  await expect(ui.panel('Applications that depend on it')).toContainText('4 direct, 4 upstream');
  await expect(firstCells(ui.panel('It depends on'))).toHaveText(['inventory', 'member', 'payment', 'pricing', 'tax']);
  await ui.tab('Instances').click();
  await ui.link('connected').first().click();
  await expect(firstCells(ui.panel('Subscribes to'))).toHaveCount(5);
  await ui.link('order', page.locator('.facts')).click();
  await expect(page).toHaveURL(/application\?namespace=questions&name=order$/);
  await expect(firstCells(ui.panel('Connections'))).toHaveCount(4);

  // What has one instance, or sends heartbeats?
  await overview();
  await ui.menu('Weak spots').click();
  await expect(ui.row('single instance')).toHaveText([/^tax/, /^back-office/]);
  await expect(ui.row('HTTP heartbeats')).toHaveText([/^order/]);

  // Is this host safe to reboot?
  const [{ ip }] = (await cluster.call('GET /instances', { namespace, service: 'tax' })).items;
  await overview();
  await page.keyboard.press('Control+k');
  await ui.field('Search', ui.dialog).fill(ip);
  await ui.dialog.getByRole('option', { name: `${ip} Host` }).click();
  await expect(page.getByRole('alert')).toContainText('tax');
  await expect(ui.row('1 → 0').first()).toContainText(/invoicing, order|gateway/);
  await overview();
  await ui.tile('Applications').click();
  await ui.link('127.30.0.1').first().click();
  await expect(ui.panel('After a drain of this host')).toContainText('3 → 2');
});

test('lists sort, search with * and exact addresses, and suggest a name', async ({ ui, page, cluster, connect }) => {
  await startFleet(cluster, connect, 'lists');
  await ui.open('/services');
  await ui.link('lists: 16').click();
  const table = page.getByRole('table');
  await expect(table.getByRole('columnheader')).toHaveText([
    'Service',
    'Versions',
    'Zones',
    'Dependents',
    'Last change',
    'Healthy',
    'Status',
  ]);
  await ui.button('Dependents').click();
  await expect(table.getByRole('row').nth(1)).toContainText(/^order2\.5\.0, 3\.4\.8east-a, east-b, east-c4/);
  await ui.button('Service').click();
  const { items } = await cluster.call('GET /instances', { namespace: 'lists', ip: '127.30.0.1' });
  for (const [text, found] of [
    ['*o*ing', ['invoicing']],
    ['127.30.0.1', items.map(({ service }) => service)],
    ['paymnet', []],
  ]) {
    await page.getByRole('searchbox').fill(text);
    await expect(firstCells(table)).toHaveText(found);
  }
  await ui.button('payment').click();
  await expect(firstCells(table)).toHaveText(['payment']);

  await ui.menu('Clients').click();
  for (const [text, app] of Object.entries({ python: 'risk', 'mem*er': 'member' })) {
    await page.getByRole('searchbox').fill(text);
    await expect(firstCells(page)).toHaveText([app, app]);
  }
  await ui.open(at('/applications', { in: 'lists' }));
  for (const first of ['back-office', 'checkout']) {
    await ui.button('Instances').click();
    await expect(firstCells(page).first()).toHaveText(first);
  }
  await page.getByRole('searchbox').fill('chekout');
  await ui.button('checkout').click();
  await expect(firstCells(page)).toHaveText(['checkout']);
});

test('the timeline folds a rollout, names a rollback, and says since when it is complete', async ({
  ui,
  page,
  cluster,
}) => {
  const namespace = 'timeline';
  for (let i = 1; i <= 20; i++) {
    await cluster.register({ namespace, service: 'rolling', ip: `127.32.0.${i}` });
    if (i > 1)
      await cluster.call('DELETE /instance', { namespace, service: 'rolling', ip: `127.32.0.${i - 1}`, port: 8080 });
  }
  const key = { namespace, dataId: 'pool.yaml' };
  const good = await cluster.publish({ ...key, content: 'size: 1' });
  await cluster.publish({ ...key, content: 'size: 2' });
  await cluster.publish({ ...key, action: 'rollback', revision: good });
  await ui.open('/');
  await ui.link('Last hour').click();
  await expect(page.getByRole('radio', { name: 'Last hour' })).toBeChecked();
  await ui.field('Namespace').selectOption(namespace);
  const lines = ui
    .panel('Timeline')
    .getByRole('listitem')
    .filter({ hasText: /pool|rolling/ });
  await expect(lines).toHaveText([
    new RegExp(`^rollbackpool.*rolled back to revision ${good}`),
    /published/,
    /published/,
    /^rolloutrolling.*at least 16 registered, 16 deregistered/,
  ]);
  await expect(ui.panel('Timeline')).toContainText('Complete since');
  await ui.link('rolling').click();
  await expect(ui.panel('Timeline')).toContainText('Complete since');
  await ui.menu('Audit log').click();
  await expect(ui.row(`Rolled back to ${good}`)).toContainText('pool.yaml');
});

test('with 300 consuming applications the graph stays readable, and the list has them all', async ({ ui, cluster }) => {
  await cluster.register({ service: 'popular', ip: '127.33.0.1' });
  await inParallel(300, (i) => readList(cluster, cluster.nodes[i % 3], 'popular', `application-${i}`));
  await ui.open('/service?service=popular#dependents');
  await expect(ui.panel('Applications that depend on it')).toContainText('300 direct');
  const boxes = await ui.graph
    .getByRole('link')
    .evaluateAll((all) => all.map((box) => box.getBoundingClientRect().toJSON()));
  expect(boxes).toHaveLength(13);
  const overlap = (a, b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  expect(boxes.filter((a) => boxes.some((b) => overlap(a, b)))).toEqual([]);
  await ui.graph.scrollIntoViewIfNeeded();
  await expect(ui.graph).toBeInViewport({ ratio: 0.99 });
  expect(Math.max(...boxes.map(({ top }) => top)), 'the box for the rest is the last').toBe(boxes.at(-1).top);
  await ui.shoot('graph-300');
  await ui.graph.getByRole('link', { name: 'and 289 more' }).click();
  await expect(ui.panel('Applications that depend on it').getByRole('heading')).toBeInViewport();
});

test('explanations, events, switches and warnings are Chinese in the Chinese console', async ({
  ui,
  page,
  cluster,
}) => {
  const key = { service: 'S1', ip: '127.34.0.1', port: 8080 };
  const [drained, sick, gone] = [2, 3, 4].map((n) => ({ ...key, ip: `127.34.0.${n}` }));
  for (const one of [key, drained, gone]) await cluster.register(one);
  await cluster.register(sick, { healthy: false });
  await cluster.call('PUT /drain', drained, { reason: '升级' });
  await cluster.call('DELETE /instance', gone);
  await inChinese(page);
  for (const [question, answer] of [
    [key, '127.34.0.1:8080 会返回：它健康且已启用，权重为 1。'],
    [{ ...key, clusters: 'HZ' }, '而调用方查询的是集群 HZ'],
    [drained, '不会返回：已手动调整为禁用（升级）'],
    [sick, '多数客户端会跳过它'],
    [gone, '已不存在：已注销'],
    [{ ...key, ip: '127.34.0.9' }, '未在 S1 中注册'],
    [{ ...key, group: 'G2' }, '分组不同'],
    [{ service: key.service }, '共 3 个，其中 1 个已禁用，1 个不健康'],
  ]) {
    await ui.open(at('/explain', question));
    await expect(ui.main.getByRole('status')).toContainText(answer);
    const texts = await ui.main.locator('.notice, .rows').allInnerTexts();
    expect(texts.join().replace(/admin|node|public/g, '')).not.toMatch(/[a-z]{3}/);
  }
  await ui.shoot('zh-explain');
  await ui.open('/settings');
  await expect(firstCells(page).first()).toBeVisible();
  for (const text of await firstCells(page).allInnerTexts()) expect(text).toMatch(/。$/);

  await cluster.register({ ...key, service: 'last' });
  await readList(cluster, cluster.nodes[0], 'last', 'cart');
  await ui.open('/service?service=last');
  await ui.button('下线').click();
  await ui.consent('确认不保留任何可用实例');
  await ui.field('原因', ui.dialog).fill('演练');
  await ui.submitButton.click();
  await expect(ui.result).toContainText('部分消费者的列表为空');
  await expect(ui.panel('问题')).toContainText('最后一个实例被下线或禁用');
  await cluster.call('DELETE /drain', { ...key, service: 'last' });
});

test('the pages fit and pass axe in both themes and languages, with two-line rows on a phone', async ({
  ui,
  page,
  cluster,
  connect,
  listen,
}) => {
  const namespace = 'looks';
  const fleet = await startFleet(cluster, connect, namespace);
  const hostile = `<img/src=x>"'\u202e${'W'.repeat(60)}`;
  await connect(cluster, hostile, { namespace, ip: '127.0.0.11' }).subscribe({ service: 'order' });
  await connect(cluster, 'loyalty', { namespace, ip: '127.30.9.9' }).subscribe({ service: 'member', group: 'CRM' });
  await cluster.publish({ namespace, dataId: 'order.yaml', content: 'a: 1' }, { reason: 'larger pool' });
  await listen({ namespace, dataId: 'order.yaml' }, 1);
  const [{ client, ip, port }] = (await cluster.call('GET /instances', { namespace, service: 'order' })).items;
  await readList(cluster, cluster.nodes[0], 'order', 'warehouse', { namespaceId: namespace });
  await cluster.call('PUT /drain', { namespace, service: 'order', ip, port }, { reason: 'heap dump' });
  fleet.payment.forEach((one) => one.destroy());
  await expect
    .poll(async () => (await cluster.call('GET /problems', { namespace })).counts)
    .toEqual({ down: 1, misdirected: 1 });
  const pages = {
    overview: '/',
    services: at('/services', { namespace }),
    service: at('/service', { namespace, service: 'order' }),
    consumers: at('/service', { namespace, service: 'order', tab: 'consumers' }),
    dependencies: at('/service', { namespace, service: 'order', tab: 'dependencies' }),
    timeline: at('/service', { namespace, service: 'order', tab: 'timeline' }),
    down: at('/service', { namespace, service: 'payment' }),
    absent: at('/service', { namespace, service: 'member', group: 'CRM' }),
    applications: '/applications',
    application: at('/application', { namespace, name: 'order' }),
    host: at('/host', { ip }),
    clients: '/clients',
    client: at('/client', { id: client }),
    weak: '/weak-spots',
    changes: '/changes',
    instances: '/instances',
    overrides: '/overrides',
  };
  const overflowing = () =>
    [...document.querySelectorAll('html, .panel, .notice, :has(> .data-table)')]
      .filter((part) => part.scrollWidth > part.clientWidth + 1)
      .map((part) => part.innerText.slice(0, 80));
  const desktop = page.viewportSize();
  for (const [name, path] of Object.entries(pages)) {
    await ui.open(path);
    for (const [look, colorScheme, size] of [
      ['en', 'light', desktop],
      ['zh', 'dark', { width: 390, height: 844 }],
    ]) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize(size);
      // The menu's space shrinks in a transition, during which the page is narrower than on any phone.
      await ui.main.evaluate((main) => main.getAnimations().forEach((transition) => transition.finish()));
      await expect(page.locator('html')).toHaveAttribute('data-mantine-color-scheme', colorScheme);
      await expect(page.getByRole('img', { name: /^(Loading|加载中)$/ })).toHaveCount(0);
      await ui.shoot(`${name}-${look}`, { fullPage: true });
      await expect(page.locator('img[src=x]')).toHaveCount(0);
      expect(await ui.main.innerText(), name).not.toContain('\u202e');
      expect.soft(await page.evaluate(overflowing), name).toEqual([]);
      const { violations } = await new AxeBuilder({ page })
        .setLegacyMode()
        .options({ resultTypes: ['violations'], preload: false })
        .analyze();
      const serious = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
      expect
        .soft(
          serious.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`),
          name,
        )
        .toEqual([]);
      if (look === 'zh' && ['service', 'clients'].includes(name))
        expect
          .soft(
            (
              await ui
                .row(name === 'service' ? '33.3%' : /^[a-z]/)
                .first()
                .boundingBox()
            ).height,
            name,
          )
          .toBeLessThan(72);
      await page.setViewportSize(desktop);
      await ui.button('English / 中文').click();
    }
  }
});

test('a service that was cleaned up is still down, until it is deleted', async ({ ui, page, connect, openCluster }) => {
  const key = { service: 'retired' };
  const provider = connect(openCluster, 'retired', { ip: '127.35.0.1' });
  await provider.register(key);
  await connect(openCluster, 'cart', { ip: '127.35.0.2' }).subscribe(key);
  await page.goto(`${openCluster.nodes[0].url}/ui/`);
  await expect(ui.green).toBeVisible();
  provider.destroy();
  await ui.link('retired', ui.panel('Problems')).click();
  // The leader removes a service that has been empty for a minute.
  await expect(ui.main).toContainText('This service does not exist', { timeout: 180_000 });
  await page.keyboard.press('Control+k');
  await page.getByRole('dialog').getByLabel('Search').fill('retired');
  await expect(ui.dialog.getByRole('option').first()).toHaveText(/^retired.*down$/);
  await page.keyboard.press('Enter');
  await expect(ui.panel('Problems')).toContainText('Waiting: cart');
  await ui.tab('Dependencies').click();
  await expect(ui.graph).toContainText('cart');
  await ui.change('Delete');
  await ui.menu('Overview').click();
  await expect(ui.green).toBeVisible();
});
