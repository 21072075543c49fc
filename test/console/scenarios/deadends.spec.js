// Pages that could leave a person stuck or misled: refusals, empty lists, searches, and the way back.
import { expectAccessible } from '../kit/axe.js';
import { inParallel } from '../kit/cluster.js';
import { daily, expect, test } from '../kit/fixtures.js';
import { at } from '../kit/pages.js';

test('everyday refusals are in the language of the page, also those of another node', async ({ ui, page, cluster }) => {
  const [, follower] = await cluster.byRole();
  await cluster.createUser('taken', 'spoken:*:*', 'r');
  await cluster.sync();
  await page.addInitScript(() => localStorage.setItem('rollcall-language', 'zh-CN'));
  await page.goto(`${follower.url}/ui/`);
  await ui.field('用户').fill('taken');
  await ui.field('密码').fill('not the password');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('alert')).toHaveText('用户名或密码错误。');

  await ui.open('/access', follower);
  await ui.openDialog('新建用户');
  const refusalOf = async (user, password) => {
    await ui.field('用户', ui.dialog).fill(user);
    for (const field of await ui.dialog.locator('[type=password]').all()) await field.fill(password);
    await ui.field('原因', ui.dialog).fill('scenario');
    await ui.submitButton.click();
    return ui.dialog.getByRole('alert');
  };
  await expect(await refusalOf('n'.repeat(130), 'long enough')).toHaveText(/^用户“n+\.\.\.”过长，上限为 128。$/);
  await expect(await refusalOf('taken', 'long enough')).toHaveText('该用户已存在。');
});

test('Enter in the palette waits for the matches of the typed text', async ({ ui, page, cluster }) => {
  for (const service of ['a-pasted', 'pasted']) await cluster.register({ service, ip: '127.50.0.1' });
  await cluster.sync();
  await ui.open('/settings');
  await page.keyboard.press('Control+k');
  await expect(ui.dialog.getByRole('option', { selected: true })).toHaveCount(1);
  const { promise: entered, resolve } = Promise.withResolvers();
  await page.route('**/api/v1/services?q=*', (route) => entered.then(() => route.continue()));
  await page.keyboard.insertText('pasted');
  await page.keyboard.press('Enter');
  resolve();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('pasted');
});

test('an account without permissions is told so, and sees no verdict', async ({ ui, page, cluster }) => {
  const account = { user: 'newcomer', password: 'password-of-newcomer' };
  await cluster.call('POST /users', {}, account);
  await cluster.sync();
  await page.goto(`${cluster.nodes[0].url}/ui/`);
  await ui.logIn(account);
  await expect(ui.main).toContainText('You have no permission in any namespace. Ask an administrator.');
  await expect(ui.main).not.toContainText(/No problems|curl/);
  await ui.shoot('no-permission');
  await expectAccessible(page);
});

test('a service has one state on every page', async ({ ui, page, openCluster }) => {
  const retired = { service: 'retired', ip: '127.50.1.1', port: 8080 };
  await openCluster.register(retired);
  await openCluster.call('DELETE /instance', retired);
  await openCluster.register({ service: 'weightless', ip: '127.50.1.2' }, { weight: 0 });
  await page.goto(`${openCluster.nodes[0].url}/ui/`);
  await expect(ui.green).toContainText('No problems');
  await expect(ui.panel('Recent changes').getByText('stopped', { exact: true })).toBeVisible();
  await expect(ui.main.locator('[data-tone=bad]')).toHaveCount(0);
  await ui.menu('Services').click();
  await expect(ui.row('weightless')).toContainText('none available');
  await ui.field('Health').selectOption('healthy');
  await expect(page.getByText('Nothing matches.')).toBeVisible();
});

test('a search points to other namespaces, and Back returns to the place in a list', async ({ ui, page, cluster }) => {
  await inParallel(90, (i) => cluster.register({ namespace: 'long', service: `s${100 + i}`, ip: `127.50.2.${i + 1}` }));
  await cluster.register({ namespace: 'near', service: 's1890', ip: '127.50.3.1' });
  await cluster.sync();
  await ui.open(at('/services', { namespace: 'near', q: 's180' }));
  await expect(ui.link('long / s180')).toBeVisible();
  await expect(ui.main).not.toContainText('Did you mean');
  await ui.shoot('found-elsewhere');

  await ui.open(at('/services', { namespace: 'long' }));
  await page.getByRole('table').press('End');
  await ui.link('s185').click();
  await expect(ui.row('127.50.2.86')).toBeVisible();
  await page.goBack();
  await expect(ui.link('s185')).toBeInViewport();

  await ui.menu('Instances').click();
  await ui.button('Next').click();
  await ui.link('s130').first().click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('s130');
  await page.goBack();
  await expect(ui.link('s130').first()).toBeVisible();
});

test('a page that failed to load while its node was down appears when it is back', daily, async ({ ui, page }) => {
  await ui.open('/services');
  await page.route('**/*', (route) => route.abort());
  await ui.menu('Explain').click();
  await expect(ui.main).toContainText('could not be loaded');
  await page.unrouteAll();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText('Explain');
});
