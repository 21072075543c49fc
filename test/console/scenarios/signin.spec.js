import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { teams, test } from '../kit/company.js';
import { daily, expect } from '../kit/fixtures.js';
import { gate } from '../kit/proxies.js';

test.use({ httpCredentials: gate });

const config = { group: 'DEFAULT_GROUP', dataId: 'app.properties' };
const pageOf = (site, namespace) => `${site}/ui/config?namespace=${namespace}&dataId=${config.dataId}`;

test.beforeAll(async ({ cluster }) => {
  for (const team of teams) {
    await cluster.publish({ ...config, namespace: team, content: 'editors=none' });
    await cluster.call('PUT /permission', { role: team, resource: `${team}:*:config/*`, action: 'rw' });
  }
  await cluster.sync();
});

/** Runs the command line against the first node, with a contexts file of its own. No browser opens. */
function rollcall(cluster, args, env = {}) {
  const own = {
    ROLLCALL_ADDR: cluster.nodes[0].url,
    ROLLCALL_CONTEXTS_FILE: join(cluster.dir, 'contexts'),
    BROWSER: 'true',
  };
  const options = { env: { PATH: process.env.PATH, HOME: cluster.dir, ...own, ...env } };
  return promisify(execFile)(process.env.ROLLCALL_BINARY, args, options);
}

async function atProvider(ui, employee, button = 'Continue') {
  await ui.field('Employee').fill(employee);
  await ui.button(button).click();
}

async function signIn(ui, employee, button) {
  await ui.button('Sign in with Example SSO').click();
  await atProvider(ui, employee, button);
}

/** Expects the open page to be the team's configuration, edits it, and is refused that of the other team. */
async function editsOnly(ui, site, team, user) {
  await ui.append('editors', `,${user}`);
  await expect(ui.page).toHaveURL(pageOf(site, team));
  await ui.change('Review and publish');
  await ui.cluster.sync(); // the proxy gave the change to any node
  const { items } = await ui.cluster.call('GET /config/history', { ...config, namespace: team });
  expect(JSON.stringify(items[0])).toContain(`"${user}"`);
  await expect(ui.button('Change password')).toHaveCount(0);
  await ui.page.goto(
    pageOf(
      site,
      teams.find((other) => other !== team),
    ),
  );
  await expect(ui.page.getByRole('alert')).toContainText(`${user} may not read`);
}

test('a person from the directory edits only the namespace of their present group', async ({
  ui,
  page,
  site,
  directory,
}) => {
  const ann = directory.hire('ann', 'shop');
  await page.goto(pageOf(site, 'shop'));
  await ui.logIn(directory.hire('guest'));
  await expect(page.getByRole('alert')).toContainText('no role');
  await ui.shoot('login');
  await ui.logIn(ann);
  await editsOnly(ui, site, 'shop', 'LDAP_ann');

  directory.move('ann', 'shop', 'billing');
  await ui.logOut();
  await ui.logIn(ann);
  await editsOnly(ui, site, 'billing', 'LDAP_ann');
});

test('OpenID Connect works across nodes, follows groups and new keys, and refuses a replay', async ({
  ui,
  page,
  site,
  provider,
}) => {
  const requests = [];
  page.on('request', (request) => request.url().includes('/api/v1/oidc/') && requests.push(request));
  provider.groups.set('eve', ['shop']);
  await page.goto(pageOf(site, 'shop'));
  await signIn(ui, 'eve');
  await editsOnly(ui, site, 'shop', 'OIDC_eve');
  const [, callback, finish] = requests;
  const { entries } = await (await page.context().newCDPSession(page)).send('Page.getNavigationHistory');
  expect(entries.filter(({ url }) => url.includes('code='))).toEqual([]);

  provider.groups.set('eve', ['billing']);
  await provider.rotateKeys();
  await page.context().clearCookies();
  await page.reload();
  await signIn(ui, 'eve');
  await editsOnly(ui, site, 'billing', 'OIDC_eve');

  await page.context().clearCookies();
  requests.length = 0;
  await page.goto(callback.url());
  await expect(page.getByRole('alert')).toContainText('was not started in this tab');
  expect(requests.map((request) => request.url())).toEqual([callback.url()]);
  await ui.button('Sign in with Example SSO').click();
  await expect(ui.field('Employee')).toBeVisible();
  await page.goto(callback.url()); // into another sign-in
  await expect(page.getByRole('alert')).toBeVisible();
  expect((await requests.at(-1).response()).status()).toBe(403);
  expect((await page.request.post(finish.url(), { data: finish.postDataJSON() })).status()).toBe(403);
});

test(
  'a refusal is shown as text, and a sign-in returns only to the console',
  daily,
  async ({ ui, page, site, provider }) => {
    await page.goto(`${site}/ui/nodes`);
    await signIn(ui, 'joe', 'Deny');
    await expect(page.getByRole('alert')).toContainText('<b>not today</b>');
    await signIn(ui, 'joe');
    await expect(page.getByRole('alert')).toContainText('id-joe');
    await expect(page).toHaveURL(`${site}/ui/nodes`);

    provider.groups.set('joe', ['shop']);
    await page.context().clearCookies();
    await ui.button('Sign in with Example SSO').click();
    await page.addInitScript(() => {
      if (location.hash) sessionStorage.setItem('rollcall-oidc-page', `${location.pathname}../../elsewhere`);
    });
    await atProvider(ui, 'joe');
    await expect(ui.button('Log out')).toBeVisible();
    expect(page.url()).toContain(`${site}/ui/`);
  },
);

test('rollcall login signs in through the browser', async ({ ui, page, cluster, provider }) => {
  provider.groups.set('kim', ['shop']);
  const login = rollcall(cluster, ['login', 'company', '--oidc']);
  let said = '';
  login.child.stderr.on('data', (text) => (said += text));
  try {
    await expect.poll(() => said).toMatch(/ http:\S+\n/);
    await page.goto(said.match(/ (http:\S+)\n/)[1]);
    await atProvider(ui, 'kim');
    await expect(page.getByText('You can close this page')).toBeVisible();
    await login;
  } finally {
    login.child.kill();
  }
  await cluster.sync();
  const { stdout } = await rollcall(cluster, ['whoami', '-o', 'json']);
  expect(JSON.parse(stdout)).toMatchObject({ user: 'OIDC_kim', source: 'oidc', roles: ['shop'] });
});

test(
  'people get roles before their first login, and never a password',
  daily,
  async ({ ui, page, cluster, directory }) => {
    const asAdmin = async (...args) => (await rollcall(cluster, args, { ROLLCALL_TOKEN: cluster.token })).stdout;
    await cluster.call('POST /login', {}, directory.hire('lea', 'shop'));
    directory.hire('ned');
    await ui.open('/access');
    await ui.button('Assign role').click();
    await ui.field('User', ui.dialog).fill('OIDC_max');
    await ui.shoot('assign-role');
    await ui.confirm({ Subject: 'id-max', Role: 'auditors' });
    await ui.change('Assign role', page, { User: 'LDAP_ned', Role: 'auditors' });
    const user = (name) => ui.row(name, ui.panel('Users'));
    await expect(user('OIDC_max')).toContainText('id-max');
    await expect(user('LDAP_lea')).toContainText('From groups: shop');
    await expect(ui.button('Set password')).toHaveCount(1);
    await expect(ui.row('LDAP_lea', ui.panel('Roles')).getByRole('button')).toHaveCount(0);
    await ui.shoot('access');
    for (const button of ['New user', 'Change password']) {
      await ui.button(button).click();
      await expect(ui.dialog).toContainText('At least 12 characters.');
      await ui.shoot(button);
      await ui.button('Cancel').click();
    }

    await asAdmin('accounts', 'bind', 'OIDC_oda', 'auditors', '--subject', 'id-oda');
    expect(await asAdmin('accounts')).toMatch(/^LDAP_lea .* ldap +shop$/m);
    expect(await asAdmin('accounts', 'roles')).toMatch(/^shop .*LDAP_lea.* shop$/m);
    const [exported, file] = [await asAdmin('export'), join(cluster.dir, 'export.yaml')];
    expect(exported).not.toContain('LDAP_lea');
    writeFileSync(file, exported);
    expect(await asAdmin('diff', '-f', file, '--prune')).toContain('No changes');
    for (const name of ['LDAP_ned', 'OIDC_max']) await cluster.call('DELETE /user', { user: name });
    await asAdmin('apply', '-f', file, '--prune');
    await expect(user('OIDC_max')).toContainText('id-max');
    expect(await asAdmin('export')).toBe(exported);
  },
);

test('an error with the state of another sign-in is not shown', daily, async ({ ui, page, site }) => {
  await page.goto(`${site}/ui/nodes`);
  await ui.button('Sign in with Example SSO').click();
  await expect(ui.field('Employee')).toBeVisible();
  await page.goto(`${site}/ui/#/oidc?error=made+up&state=other`);
  await expect(page.getByRole('alert')).toBeVisible();
  expect(await page.getByRole('alert').textContent()).toContain('was not started in this tab');
});

test(
  'revoking a role that a group also gives says that the person keeps it',
  daily,
  async ({ ui, page, cluster, directory }) => {
    await cluster.call('POST /login', {}, directory.hire('pat', 'shop'));
    await cluster.call('PUT /role', { role: 'shop', user: 'LDAP_pat' });
    await ui.open('/access');
    const revoke = ui.row('LDAP_pat', ui.panel('Roles')).getByRole('button', { name: 'Revoke' });
    await revoke.click();
    await ui.field('Reason', ui.dialog).fill('moved');
    await ui.dialog.getByRole('button', { name: 'Revoke' }).click();
    await expect(page.getByRole('status').filter({ hasText: 'the user keeps it' })).toBeVisible();
    await expect(ui.dialog).toBeHidden();
    await expect(revoke).toHaveCount(0);
  },
);
