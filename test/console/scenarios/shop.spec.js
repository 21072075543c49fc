import { daily, expect, test } from '../kit/fixtures.js';
import { deadDatabase, dubbo, production, seedShop, spring, staging } from '../kit/shop.js';

const at = (path, query) => `${path}?${new URLSearchParams(query)}`;
const labelOf = ({ id, name }) => `${name} (${id})`;

test.beforeAll(({ cluster }) => seedShop(cluster));

test('twelve instances fit on a laptop, in numeric order and with whole names', daily, async ({ ui, page }) => {
  await ui.open(at('/services', { namespace: production.id }));
  await expect(ui.field('Namespace').locator(':checked')).toHaveText(labelOf(production));
  const cut = (cells) =>
    cells.filter((c) => c.scrollWidth > c.clientWidth || c.scrollHeight > c.clientHeight + 2).length;
  await expect(ui.link(dubbo.service)).toBeVisible();
  expect(await page.getByRole('cell', { name: 'providers:' }).evaluateAll(cut)).toBe(0);

  await page.getByRole('searchbox').fill('127.20.0.10:20880');
  await expect(page.getByText('Total: 1', { exact: true })).toBeVisible();
  await ui.link(dubbo.service).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(dubbo.service);
  await expect(page.getByRole('main')).toContainText(labelOf(production));
  const rows = ui.row(/127\.20\.\d\.\d+:/);
  await expect(rows).toContainText(Array.from({ length: 12 }, (_, i) => `127.20.0.${i + 1}:20880`));
  await expect(rows.last()).toBeInViewport({ ratio: 1 });
  await expect(rows.last().getByText('zone=cn-east-c')).toBeInViewport({ ratio: 1 });
  await page.getByRole('searchbox').fill('127.20.0.10:20880');
  await expect(rows).toHaveText([/^127\.20\.0\.10:20880/]);

  await page.keyboard.press('Control+k');
  await ui.field('Search', ui.dialog).fill('127.20.1.12:8080');
  await expect(ui.dialog.getByRole('option')).toHaveText([spring.service + `${labelOf(production)} / DEFAULT_GROUP`]);
  await ui.dialog.getByRole('option').click();
  await expect(rows).toHaveCount(12);
  await expect(rows.last()).toBeInViewport({ ratio: 1 });
  await expect(rows.last().getByText('zone=cn-east-c')).toBeInViewport({ ratio: 1 });
});

test(
  'a dead instance shows its probe and is removed; its service is deleted and created',
  daily,
  async ({ ui, page, cluster }) => {
    const { namespace, service } = deadDatabase;
    await ui.open(at('/service', { namespace, service }));
    await expect(ui.row(deadDatabase.ip)).toContainText(/TCP probe of 127\.20\.9\.1:1\s*connection refused/);
    await ui.change('Remove');
    await expect(ui.progress).toContainText(/^done/);
    await ui.tab('Timeline').click();
    await expect(ui.panel('Timeline')).toContainText('by admin from 127.0.0.1 (console)');
    await ui.change('Delete');
    await expect(ui.link(spring.service)).toBeVisible();
    await expect(cluster.call('GET /service', { namespace, service })).rejects.toThrow('404');

    await ui.button('New service').click();
    await ui.submit({ Service: spring.service, 'Protect threshold': '0.5' });
    await expect(ui.dialog.getByRole('alert')).toHaveText('This service exists already.');
    await ui.confirm({ Service: service });
    await expect(page.getByRole('heading', { level: 1 })).toHaveText(service);
    expect(await cluster.call('GET /service', { namespace, service })).toMatchObject({ protectThreshold: 0.5 });
    expect(await cluster.call('GET /service', spring)).toMatchObject({ protectThreshold: 0 });
  },
);

test('a quota is set, and an API token is created, used and revoked', daily, async ({ ui, cluster }) => {
  await ui.open('/namespaces');
  await ui.change('Quota', ui.row(staging.name), { Instances: '2', 'Memory in MiB': '1.5' });
  await expect(ui.row(staging.name)).toContainText(/2 \/ 2.*\/ 1\.5 MiB/);
  await expect(cluster.register({ ...spring, namespace: staging.id, ip: '127.20.10.3' })).rejects.toThrow('quota');

  await ui.link('Access').click();
  await ui.button('New token').click();
  await ui.dialog.getByRole('checkbox', { name: staging.name }).check();
  await ui.field('Configurations', ui.dialog).selectOption('rw');
  await ui.submit({ Name: 'deployer' });
  const headers = { Authorization: `Bearer ${await ui.dialog.locator('code').innerText()}` };
  const whoami = () => fetch(`${cluster.nodes[0].url}/api/v1/whoami`, { headers });
  expect((await (await whoami()).json()).permissions).toMatchObject([
    { resource: `${staging.id}:*:naming/*`, action: 'r' },
    { resource: `${staging.id}:*:config/*`, action: 'rw' },
  ]);
  await ui.button('Close', ui.dialog).click();
  await ui.change('Revoke', ui.row('deployer'));
  expect((await whoami()).status).toBe(401);
});

test('an account with one namespace starts there, sees its figures, and changes its password', async ({
  ui,
  page,
  cluster,
}) => {
  const account = { user: 'mei', password: 'only-for-this-scenario' };
  await cluster.call('POST /users', {}, account);
  await cluster.call('PUT /role', { user: account.user, role: 'testers' });
  await cluster.call('PUT /permission', { role: 'testers', resource: `${staging.id}:*:*`, action: 'r' });
  await page.goto(cluster.nodes[0].url);
  await ui.logIn(account);
  await expect(ui.tile('Instances')).toHaveText('Instances2');
  await expect(ui.tile('Applications')).toHaveText('Applications1');
  await expect(ui.tile('Clients')).toHaveCount(0);
  await ui.link('Changes').click();
  const lines = ui.panel('Timeline').getByRole('listitem').filter({ hasNotText: 'became a' });
  await expect(lines).toHaveText([/order-service.*2 registered/]);
  await expect(page.getByRole('img', { name: 'Last hour: 2 events, 0 failures' })).toBeVisible();
  await expect(ui.link('Clients')).toHaveCount(0);
  await ui.link('Services').click();
  await expect(ui.field('Namespace').getByRole('option')).toHaveText([labelOf(staging)]);
  await expect(ui.link(spring.service, page.getByRole('table'))).toBeVisible();
  await expect(ui.button('New service')).toHaveCount(0);

  const password = 'another-one-for-this-scenario';
  await ui.openDialog('Change password');
  await ui.field('Current password').fill(account.password);
  for (const label of ['New password', 'Repeat the new password']) await ui.field(label).fill(password);
  await ui.button('Change password', ui.dialog).click();
  await expect(page.getByText('Change password: done')).toBeVisible();
  await expect(ui.link(spring.service)).toBeVisible();
  expect(await cluster.call('POST /login', {}, { ...account, password })).toMatchObject({ user: account.user });
});
