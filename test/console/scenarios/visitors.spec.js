import { request } from 'node:http';
import { expect, test, withCluster } from '../kit/fixtures.js';

// One node without --auth. Its own machine needs no login, and the header makes the browser another machine.
test.use({ clusterOptions: { size: 1, auth: undefined } });
const elsewhere = { 'X-Forwarded-For': '192.0.2.7' };

/** Has the node see the page's calls of the API under another host name. */
function callAs(page, host) {
  return page.route('**/api/v1/whoami', async (route) => {
    const headers = { ...(await route.request().allHeaders()), host };
    const response = await new Promise((resolve) => request(route.request().url(), { headers }, resolve).end());
    const body = Buffer.concat(await response.toArray());
    await route.fulfill({ status: response.statusCode, contentType: 'application/json', body });
  });
}

test('a visitor logs in for what the mode keeps from other machines', async ({ ui, page, cluster }) => {
  const loginPage = page.getByRole('heading', { name: 'Log in' });
  const navigation = page.getByRole('navigation');

  await test.step('the default mode lets in only its own machine', async () => {
    await page.goto(`${cluster.nodes[0].url}/ui/access`);
    await expect(ui.main).toContainText('Other machines need an account.');
    await expect(navigation).toContainText('Not logged in');
    await page.setExtraHTTPHeaders(elsewhere);
    await page.reload();
    await expect(loginPage).toBeVisible();
    await expect(ui.button('Continue without a login')).toHaveCount(0);
    await ui.logIn(await cluster.firstAccount());
    await expect(navigation).toContainText('Logged in as admin');
    await ui.logOut();
  });

  await withCluster({ size: 1, auth: false }, async (open) => {
    const admin = await open.firstAccount();
    const ann = await open.createUser('ann', 'other:*:*', 'r');
    await open.register({ service: 'orders', ip: '10.7.0.1' });

    await test.step('an open cluster keeps only administration', async () => {
      await page.goto(`${open.nodes[0].url}/ui/service?service=orders`);
      await expect(ui.button('Drain', ui.row('10.7.0.1'))).toBeVisible();
      await ui.menu('Namespaces').click();
      await ui.change('New namespace', undefined, { ID: 'shop' });
      await ui.change('Edit', ui.row('shop'), { Name: 'The shop' });
      await expect(ui.row('The shop')).toBeVisible();
      await ui.shoot('visitor');
    });

    await test.step('its buttons and pages lead to the login, and back', async () => {
      const expectLogin = async () => {
        await expect(ui.main).toContainText('Administration from another machine needs a login.');
        await ui.button('Continue without a login').click();
      };
      const buttons = {
        Namespaces: ['Delete', 'Quota', 'Set fallback'],
        Nodes: ['Remove', 'Download backup'],
        Settings: ['Edit'],
      };
      for (const [section, names] of Object.entries(buttons)) {
        await ui.menu(section).click();
        await expect(page.getByRole('heading', { level: 1, name: section })).toBeVisible();
        for (const name of names) {
          await ui.button(name).first().click();
          await expectLogin();
        }
      }
      await ui.menu('Audit log').click();
      await expectLogin();
      await expect(ui.menu('Overview')).toHaveAttribute('aria-current', 'page');
    });

    await test.step('a user who is no administrator loses nothing by a login', async () => {
      await ui.button('Log in').click();
      await ui.logIn(ann);
      await expect(navigation).toContainText('Logged in as ann');
      await expect(ui.menu('Access')).toHaveCount(0);
      await ui.menu('Namespaces').click();
      await expect(ui.button('Edit', ui.row('The shop'))).toBeVisible();
      await expect(ui.button('Delete')).toHaveCount(0);
      await ui.logOut();
    });

    await test.step('a wrong password is reported, and the right one opens the page', async () => {
      await ui.menu('Access').click();
      await ui.logIn({ ...admin, password: 'a wrong password' });
      await expect(page.getByRole('alert')).toHaveText('Wrong user name or password.');
      await ui.shoot('visitor-login');
      await ui.logIn(admin);
      await expect(ui.main).toContainText('This cluster is open');
      await ui.shoot('visitor-admin');
      await ui.menu('Namespaces').click();
      await ui.change('Delete', ui.row('The shop'));
      await ui.logOut();
      await expect(navigation).toContainText('Not logged in');
    });

    await test.step('a foreign host name gets the reason', async () => {
      await callAs(page, 'rebound.example');
      await page.reload();
      await expect(ui.main).toContainText(/Without a login, a browser.* set --external-url/);
      await ui.button('English / 中文').click();
      await expect(ui.main).toContainText(/未登录时.*--external-url/);
      await ui.shoot('visitor-foreign');
      await page.unrouteAll({ behavior: 'wait' });
    });
  });
});
