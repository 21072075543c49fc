import { inParallel } from '../kit/cluster.js';
import { daily, expect, test } from '../kit/fixtures.js';
import { phone } from '../kit/pages.js';

test('the service table is virtual, and its filters live in the URL', async ({ ui, page, cluster }) => {
  await inParallel(400, (i) =>
    cluster.register(
      { namespace: 'many', group: `team${i % 4}`, service: `s${1000 + i}`, ip: `10.1.${i >> 8}.${i & 255}` },
      { metadata: { rack: `r${i % 8}` } },
    ),
  );
  await ui.open('/services?namespace=many');
  await page.getByRole('table').press('End');
  await expect(ui.link('s1399')).toBeInViewport();
  expect(await page.getByRole('row').count()).toBeLessThan(50);
  for (const [text, total] of Object.entries({ team1: 100, '10.1.1.77': 1, 'rack=r3': 50, s123: 10 })) {
    await page.getByRole('searchbox').fill(text);
    await expect(page.getByText(`Total: ${total}`, { exact: true })).toBeVisible();
  }
  await page.reload();
  await expect(page.getByRole('row')).toHaveCount(11);
  await ui.field('Health').selectOption('unhealthy');
  await expect(page.getByText('Nothing matches.')).toBeVisible();
});

test('counts follow the watch stream, with polling switched off', async ({ ui, page, cluster }) => {
  await page.addInitScript(() => (window.setInterval = () => 0));
  await ui.open('/services?namespace=live');
  await expect(ui.connection).toHaveText('Live');
  for (const n of [1, 2, 3]) {
    await cluster.register({ namespace: 'live', service: 'ticker', ip: `10.2.0.${n}` });
    await expect(ui.row('ticker')).toContainText(`${n} / ${n}`);
  }
});

test('a node that reports lag is marked as behind', daily, async ({ ui, page, cluster }) => {
  const json = { ...(await cluster.call('GET /status')), leader: 'n2', lagMs: 5000 };
  await page.route('**/api/v1/status', (route) => route.fulfill({ json }));
  await ui.open('/settings');
  await expect(ui.connection).toHaveText('Behind');
});

test('the palette goes to a service by keyboard; language and color scheme are kept', async ({ ui, page, cluster }) => {
  await cluster.register({ namespace: 'far', service: 'needle', ip: '10.3.0.1' });
  await ui.open('/settings');
  await page.keyboard.press('Control+k');
  await expect(ui.field('Search')).toBeFocused();
  await page.keyboard.type('needl');
  await expect(ui.dialog.getByRole('option', { selected: true })).toHaveText([/needle/]);
  await page.keyboard.press('Enter');
  await expect(ui.row('10.3.0.1')).toBeVisible();

  await ui.button('Dark mode').click();
  await ui.button('English / 中文').click();
  await expect(ui.link('概览')).toBeVisible();
  await page.reload();
  await expect(ui.button('浅色模式')).toBeVisible();
  await expect(page.locator('html')).toHaveAttribute('lang', 'zh-CN');
});

test(
  'on a phone without accounts, an empty registry leads to a first drain',
  daily,
  async ({ ui, page, openCluster }) => {
    await page.setViewportSize(phone);
    await page.goto(`${openCluster.nodes[0].url}/nacos/`);
    const [, url] = (await page.locator('code').innerText()).split("'");
    await expect(async () => expect(await page.request.post(url)).toBeOK()).toPass();
    await ui.button('Menu').click();
    await ui.link('Services').click();
    await ui.link('demo', page.getByRole('table')).click();
    await ui.drainLast();
    expect((await openCluster.call('GET /overrides')).items).toMatchObject([{ service: 'demo', enabled: false }]);
  },
);
