// Finding one's way: the namespace in the header, the menu, first steps, and where the focus goes.
import { expect, test } from '../kit/fixtures.js';
import { at, phone } from '../kit/pages.js';

const heading = (page) => page.getByRole('heading', { level: 1 });
const choice = (ui) => ui.field('Namespace', ui.page.getByRole('banner'));

test.beforeAll(async ({ cluster }) => {
  for (const [i, namespace] of ['north', 'south'].entries()) {
    await cluster.register({ namespace, service: `${namespace}-api`, ip: `127.40.0.${i + 1}` });
    await cluster.publish({ namespace, dataId: `${namespace}.yaml`, content: 'a: 1' });
  }
  await cluster.sync();
});

test('the namespace in the header applies to every list, and older links keep their view', async ({ ui, page }) => {
  await ui.open('/services');
  await choice(ui).selectOption('north');
  for (const name of ['Services', 'Instances', 'Applications', 'Configurations', 'Changes', 'Audit log']) {
    await ui.menu(name).click();
    await expect(heading(page)).toHaveText(name);
    await expect(ui.main).toContainText(/north(-api|\.yaml)/);
    await expect(ui.main).not.toContainText('south');
    await expect(ui.field('Namespace')).toHaveValue('north');
  }

  await ui.open('/instances?namespace=north&q=127.40.0.2');
  await expect(choice(ui).locator(':checked')).toHaveText('All namespaces');
  await expect(ui.row('south-api')).toBeVisible();
  await ui.open('/instances?namespace=north&in=south');
  await ui.menu('Services').click();
  await ui.link('south-api').click();
  await page.setViewportSize(phone);
  await expect(choice(ui)).toHaveValue('south');
  await expect(page.getByRole('banner').getByText('Namespace', { exact: true })).toBeInViewport({ ratio: 1 });
  await choice(ui).focus();
  await choice(ui).selectOption('north');
  await expect(ui.link('north-api')).toBeVisible();
  await expect(choice(ui)).toBeFocused();
});

test('the menu has headings, and offers an account only its namespace and pages', async ({ ui, page, cluster }) => {
  const group = (name) => page.getByRole('navigation').getByRole('group', { name }).getByRole('link');
  const account = await cluster.createUser('southerner', 'south:*:naming/*', 'r');
  await cluster.sync();
  await page.goto(`${cluster.nodes[0].url}/ui/`);
  await ui.logIn(account);
  await expect(group('Registry')).toContainText(['Services', 'Instances', 'Overrides']);
  await expect(group('Cluster')).not.toContainText(['Audit log']);
  await ui.menu('Instances').click();
  await expect(choice(ui)).toHaveValue('south');
  await expect(choice(ui).getByRole('option')).toHaveText(['All namespaces', 'south']);
  await ui.link('127.40.0.2:8080').click();
  await expect(ui.row('south-api', ui.panel('Instances'))).toBeVisible();
  await expect(ui.main.getByRole('button', { name: 'Drain host' })).toHaveCount(0);
});

test('configurations are found by group and name, and say how Spring imports them', async ({ ui, page, cluster }) => {
  const namespace = 'grouped';
  await cluster.publish({ namespace, group: 'A', dataId: 'zebra', type: 'yaml', content: 'a: 1' });
  await cluster.publish({ namespace, dataId: 'ant.yaml', content: 'a: 1' });
  await cluster.sync();
  await ui.open(at('/configs', { namespace }));
  await expect(page.getByRole('table').getByRole('link')).toHaveText(['ant.yaml', 'zebra']);
  await ui.field('Group').selectOption('DEFAULT_GROUP');
  await expect(page.getByRole('table').getByRole('link')).toHaveText(['ant.yaml']);
  await ui.field('Group').selectOption('A');
  await ui.link('zebra').click();
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await ui.button('Copy').click();
  await expect(ui.button('Copied')).toBeVisible();
  expect((await page.evaluate(() => navigator.clipboard.readText())).split('\n')).toEqual([
    'spring.config.import=nacos:zebra?group=A',
    'spring.cloud.nacos.config.namespace=grouped',
    'spring.cloud.nacos.discovery.namespace=grouped',
    'spring.cloud.nacos.config.file-extension=yaml',
  ]);
});

test('a write of many configurations is one row, which leads to them all', async ({ ui, page, cluster }) => {
  const namespace = 'applied';
  const changes = Array.from({ length: 60 }, (_, i) => ({
    action: 'publish',
    namespace,
    dataId: `f${i}`,
    content: 'x',
  }));
  await cluster.publish({ namespace, dataId: 'before', content: 'x' });
  await cluster.call('POST /configs/changes', { reason: 'release' }, { changes });
  await cluster.sync();
  for (const path of ['/', '/changes?in=applied', '/changes?in=applied&kind=config', '/audit?in=applied']) {
    await ui.open(path);
    await expect(ui.main, path).toContainText('before');
    await ui.main.getByRole('link', { name: 'and 59 more' }).click();
    await expect(ui.row('f59')).toBeVisible();
    await expect(page.getByRole('row')).toHaveCount(26);
    await ui.button('Show all changes').click();
    await expect(ui.row('and 59 more')).toBeVisible();
  }
});

test('a host is drained from its page, in all namespaces at once', async ({ ui, cluster }) => {
  const ip = '127.40.1.1';
  for (const key of [{ service: 'a' }, { service: 'b' }, { service: 'a', namespace: 'aside' }])
    await cluster.register({ namespace: 'hosted', ...key, ip });
  await cluster.sync();
  const drained = async () => {
    const { items } = await cluster.call('GET /instances', { ip, health: 'disabled' });
    return items.map(({ namespace, service }) => `${namespace}/${service}`);
  };
  const drainHost = async () => {
    await ui.openDialog('Drain host');
    await ui.consent('Leave no available instance');
    await ui.shoot('host-drain');
    await ui.confirm();
    expect(await drained()).toEqual(['aside/a', 'hosted/a', 'hosted/b']);
    await expect(ui.progress).toContainText(/^done/);
  };
  await ui.open(at('/host', { ip, namespace: 'hosted' }));
  await drainHost();
  await ui.button('Undo').click();
  await expect.poll(drained).toEqual([]);

  await cluster.call('PUT /drain', { namespace: 'hosted', service: 'a', ip, port: 8080 }, {});
  await drainHost();
  await ui.change('Enable host');
  await expect(ui.result).toContainText(`drains were kept: hosted / DEFAULT_GROUP / a ${ip}:8080`);
  expect(await drained()).toEqual(['hosted/a']);
});

test('the header says that a mistyped namespace is unknown', async ({ ui }) => {
  await ui.open(at('/configs', { namespace: 'prdo' }));
  await expect(choice(ui).locator('option:checked')).toHaveText('prdo (unknown)');
});

test('explain assumes gRPC, except in a link that meant HTTP', async ({ ui, page }) => {
  await ui.open('/explain');
  await expect(ui.field('Consumer')).toHaveValue('v2');
  await ui.field('Service').fill('north-api');
  await choice(ui).selectOption('north');
  await ui.button('Explain').click();
  await expect(page.getByText('Returned', { exact: true })).toBeVisible();
  await expect(ui.field('Consumer')).toHaveValue('v2');
  await ui.open('/explain?namespace=north&service=north-api');
  await expect(ui.field('Consumer')).toHaveValue('v1');
});

test('an empty list names a first step, and an empty search does not', async ({ ui, page }) => {
  const steps = {
    services: 'Point a Nacos client',
    instances: 'Start an application',
    applications: 'Start one',
    configs: 'Press New configuration',
    audit: 'Publish a configuration',
  };
  for (const [path, step] of Object.entries(steps)) {
    await ui.open(`/${path}?namespace=vacant&in=vacant`);
    await expect(ui.main).toContainText(step);
    await page.getByRole('searchbox').first().fill('127.9.9.9');
    await expect(ui.main).toContainText(path === 'audit' ? 'No match in this namespace.' : 'Nothing matches.');
    await expect(ui.main).not.toContainText(step);
  }
  await ui.open('/instances?in=vacant&q=127.40.0.1');
  await ui.button('Show all namespaces').click();
  await expect(ui.row('north-api')).toBeVisible();
  await expect(heading(page)).toBeFocused();
});

test('the focus goes to the heading after a navigation or a publish, and stays in a filter', async ({ ui, page }) => {
  await ui.open('/settings?namespace=north');
  await ui.menu('Instances').press('Enter');
  await expect(heading(page).filter({ hasText: 'Instances' })).toBeFocused();
  await page.keyboard.press('Tab');
  await page.keyboard.type('127.40');
  await expect(page).toHaveURL(/q=127\.40$/);
  await expect(page.getByRole('searchbox')).toBeFocused();
  await page.goBack();
  await expect(heading(page).filter({ hasText: 'Settings' })).toBeFocused();

  await ui.openDialog(/^Go to/);
  await page.keyboard.type('north.yaml');
  await expect(ui.dialog.getByRole('option', { selected: true })).toHaveText([/north\.yaml/]);
  await page.keyboard.press('Enter');
  await expect(ui.editor).toBeVisible();
  await expect(ui.dialog).toHaveCount(0);
  await expect(heading(page)).toBeFocused();
  await ui.append('a: 1', '0');
  await ui.change('Review and publish');
  await expect(heading(page)).toBeFocused();
});
