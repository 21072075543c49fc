import { daily, expect, test } from '../kit/fixtures.js';

test('a login survives a reload, hides from scripts and forged requests, and ends', async ({ ui, page, cluster }) => {
  await page.goto(`${cluster.nodes[0].url}/ui/settings`);
  await ui.logIn({ user: 'admin', password: 'wrong' });
  await expect(page.getByRole('alert')).toBeVisible();
  await ui.logIn(cluster.admin);
  await expect(ui.panel('Switches')).toBeVisible();
  await page.reload();
  await expect(ui.panel('Switches')).toBeVisible();
  expect(await page.context().cookies()).toMatchObject([{ httpOnly: true, sameSite: 'Strict' }]);
  expect(await page.evaluate(async () => (await fetch('/api/v1/users')).status)).toBe(401);
  const [{ value: token }] = await page.context().cookies();
  const useCopy = () =>
    fetch(`${cluster.nodes[0].url}/api/v1/whoami`, { headers: { Authorization: `Bearer ${token}` } });
  expect((await useCopy()).status).toBe(200);
  await ui.logOut();
  expect(await page.context().cookies()).toEqual([]);
  expect((await useCopy()).status).toBe(401);
});

test('a read-only role sees no change buttons', daily, async ({ ui, page, cluster }) => {
  const reader = { user: 'rita', password: 'only-for-this-scenario' };
  await cluster.register({ service: 'guarded', ip: '10.4.0.1' });
  await ui.open('/access');
  await ui.change('New user', page, { User: reader.user, Password: reader.password });
  await ui.change('Assign role', page, { User: reader.user, Role: 'readers' });
  await ui.button('Grant permission').click();
  await ui.field('Role', ui.dialog).selectOption('readers');
  await ui.confirm();

  await page.context().clearCookies();
  await page.goto(`${cluster.nodes[0].url}/ui/`);
  await ui.logIn(reader);
  await expect(ui.button('Log out')).toBeVisible();
  await expect(ui.link('Access')).toHaveCount(0);
  for (const path of ['namespaces', 'nodes', 'settings', 'service?service=guarded']) {
    await page.goto(`${cluster.nodes[0].url}/ui/${path}`);
    await expect(page.getByRole('cell').first()).toBeVisible();
    await expect(page.getByRole('main').getByRole('button').and(page.locator(':not(th *)'))).toHaveCount(0);
  }
  await cluster.call('PUT /permission', { role: 'readers', resource: 'public:*:naming/guarded', action: 'w' });
  await expect(ui.button('Drain')).toBeVisible();
});

test('a permission is built from lists, and a typed one is checked', daily, async ({ ui, cluster }) => {
  await cluster.call('PUT /namespace', { namespace: 'n7' }, { name: 'Testing' });
  await cluster.publish({ namespace: 'n7', group: 'ORDERS', dataId: 'order.yaml', content: 'a: 1' });
  await cluster.createUser('lister', 'n7:*:naming/*', 'r');
  const field = (label) => ui.field(label, ui.dialog);
  const offers = (label) => field(label).evaluate(({ list }) => [...list.options].map(({ value }) => value));
  await ui.open('/access');
  await ui.button('Grant permission').click();
  for (const [name, label] of Object.entries({ Role: 'lister', Namespace: 'Testing (n7)', Kind: 'Configurations' }))
    await field(name).selectOption({ label });
  await expect.poll(() => offers('Group')).toEqual(['ORDERS']);
  await expect.poll(() => offers('Data ID')).toEqual(['order.yaml']);
  await ui.shoot('grant');
  await ui.confirm({ Group: 'ORDERS', 'Data ID': 'order.yaml ' });
  await expect(ui.row('n7:ORDERS:config/order.yaml')).toContainText('lister');

  await ui.button('Grant permission').click();
  await field('Type the resource').check();
  await ui.submit({ Role: 'lister', Resource: 'Testing:*:*' });
  await expect(ui.dialog.getByRole('alert')).toContainText('Did you mean "n7:*:*"?');
  await ui.shoot('grant-refused');
  await ui.confirm({ Resource: 'later:*:*' });
  await expect(ui.result).toContainText('No namespace has the id "later"');
});

test(
  'the role of administrators is granted and withdrawn, but not from the last one',
  daily,
  async ({ ui, page, cluster }) => {
    await cluster.call('POST /users/import', {}, { user: 'deputy' });
    await ui.open('/access');
    const deputy = ui.row('No password yet');
    await ui.change('Make admin', deputy);
    await expect(deputy).toContainText('ROLE_ADMIN');
    await ui.change('Withdraw admin', deputy);
    await expect(deputy).not.toContainText('ROLE_ADMIN');

    await ui.button('Withdraw admin').click();
    const dialog = page.getByRole('dialog');
    await dialog.getByLabel('Reason').fill('by mistake');
    await dialog.getByRole('button', { name: 'Withdraw admin' }).click();
    await expect(dialog).toContainText('is the last administrator');
  },
);

test('changes of namespaces and switches are audited with user and reason', daily, async ({ ui, page }) => {
  await ui.open('/namespaces');
  await ui.change('New namespace', page, { ID: 'trial', Reason: 'for the fair' });
  await ui.change('Delete', ui.row('trial'));
  await expect(ui.row('trial')).toHaveCount(0);

  await ui.link('Settings').click();
  await ui.change('Edit', ui.row('defaultCacheMillis'), { Value: '4321', Reason: 'fewer polls' });
  await expect(ui.row('defaultCacheMillis')).toContainText('4321');
  await ui.button('Undo').click();
  await expect(ui.row('defaultCacheMillis')).not.toContainText('4321');

  await ui.link('Audit log').click();
  for (const reason of ['for the fair', 'fewer polls']) await expect(ui.row(reason)).toContainText('admin');
});
