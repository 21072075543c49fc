import AxeBuilder from '@axe-core/playwright';
import { expect, test, withCluster } from '../kit/fixtures.js';
import { phone } from '../kit/pages.js';

const at = (path, query) => `${path}?${new URLSearchParams(query)}`;
const contentOf = async (cluster, key) => (await cluster.call('GET /config', key)).content;
const names = (ui) => ui.page.getByRole('table').getByRole('link');

async function expectAccessible(page) {
  const { violations } = await new AxeBuilder({ page }).setLegacyMode().analyze();
  const serious = violations.filter(({ impact }) => ['serious', 'critical'].includes(impact));
  expect(serious.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`)).toEqual([]);
}

test('secrets stay off the screen until asked for, and are published as they are', async ({ ui, page, cluster }) => {
  const key = { namespace: 'secrets', dataId: 'db.properties' };
  const content = 'url=mysql://shop:hunter1@db/shop\r\nsize=1\r\npassword=hunter2\r\n';
  await cluster.publish({ ...key, content });
  await ui.open(at('/config', key));
  await ui.append('size', '0');
  await ui.button('Review and publish').click();
  await expect(ui.plan).toContainText('url=mysql://shop:••••••@db/shop');
  expect(await page.content()).not.toContain('hunter');
  await expect(ui.button('Show secrets', ui.dialog), 'no changed line has a secret').toHaveCount(0);
  await ui.confirm();
  expect(await contentOf(cluster, key)).toBe(content.replace('size=1', 'size=10'));

  await ui.button('Diff', ui.row('Published')).click();
  await expect(ui.diff).toHaveText(['size=1', 'size=10']);
  expect(await page.content()).not.toContain('hunter');
  await page.keyboard.press('Escape');
  await ui.button('Show secrets').click();
  await expect(ui.editor).toContainText('hunter2');
});

test('the secrets of an MCP server are masked in the editor and in diffs, also without an answer', async ({
  ui,
  page,
  cluster,
}) => {
  const key = { namespace: 'secrets', group: 'mcp-server', dataId: 'server.txt' };
  const content = (n) =>
    `\ufeff{"title":"😀","env":{"PAT":"hunter${n}"},\r\n"args":[{"name":"-e","value":"A=hunter"}]}`;
  for (const n of [1, 2]) await cluster.publish({ ...key, content: content(n) });
  const lines = ui.editor.locator('.cm-line');
  const shown = ['{"title":"😀","env":{"PAT":"••••••"},', '"args":[{"name":"-e","value":"••••••"}]}'];
  await page.route('**/configs/secrets', (route) => route.abort());
  await ui.open(at('/config', key));
  await expect(lines).toHaveText(['••••••', '••••••']);
  await page.unroute('**/configs/secrets');
  await expect(lines).toHaveText(shown);
  await ui.button('Diff', ui.row('Published')).click();
  await expect(ui.diff).toContainText([shown[0], shown[0]]);
  expect(await page.content()).not.toContain('hunter');
});

test('only the line that the user edits shows its secret', async ({ ui, page, cluster }) => {
  const key = { namespace: 'secrets', dataId: 'lines.properties' };
  await cluster.publish({ ...key, content: 'pwd=one\ntoken=two\nsecret=three' });
  const lines = ui.editor.locator('.cm-line');
  await ui.open(at('/config', key));
  await ui.editor.focus();
  await expect(page.locator('.cm-focused')).toBeVisible();
  await expect(lines).toHaveText(['pwd=••••••', 'token=••••••', 'secret=••••••']);
  await page.keyboard.press('ArrowDown');
  await expect(lines).toHaveText(['pwd=••••••', 'token=two', 'secret=••••••']);
  await ui.editor.blur();
  await expect(lines).toHaveText(['pwd=••••••', 'token=••••••', 'secret=••••••']);
});

test('a clone refuses colliding targets and more than one change can hold', async ({ ui, cluster }) => {
  const cloneAll = async (namespace) => {
    await ui.open(at('/configs', { namespace }));
    await ui.field('Select all').check();
    await ui.button('Clone').click();
    await ui.field('Group', ui.dialog).fill('C');
  };
  for (const [group, dataId] of ['Ax', 'Bx', 'By'])
    await cluster.publish({ namespace: 'twins', group, dataId, content: group });
  await cloneAll('twins');
  await expect(ui.plan).toContainText('Not cloned from group A: another selected configuration has the same target');
  await ui.confirm();
  await expect(ui.result).toContainText('skipped: 2 · created: 1');
  await expect(contentOf(cluster, { namespace: 'twins', group: 'C', dataId: 'x' })).rejects.toThrow();

  for (const dataId of 'abc') await cluster.publish({ namespace: 'large', dataId, content: dataId.repeat(1_800_000) });
  await cloneAll('large');
  await expect(ui.plan).toContainText('at most 5 MiB');
  await expect(ui.submitButton).toBeDisabled();
});

test('a warning about the syntax has its place, and needs a tick', async ({ ui, cluster }) => {
  const key = { namespace: 'slips', dataId: 'log.properties' };
  await cluster.publish({ ...key, content: 'level=info\n' });
  await ui.open(at('/config', key));
  await ui.append('level', '\ndir=C:\\users\\app');
  await ui.button('Review and publish').click();
  await expect(ui.plan).toContainText(/line 2, column \d+/i);
  await ui.shoot('syntax-warning');
  await ui.consent('Publish although applications may fail to load it');
  await ui.confirm();
  expect(await contentOf(cluster, key)).toContain('C:\\users\\app');
});

test('a namespace that differs only in case needs a tick', async ({ ui, cluster }) => {
  await cluster.publish({ namespace: 'stage', dataId: 'a', content: '1' });
  const key = { namespace: 'Stage', dataId: 'a' };
  await ui.open(at('/config', key));
  await ui.editor.fill('2');
  await ui.button('Review and publish').click();
  await expect(ui.plan).toContainText('Namespace Stage is new, and differs from stage only in case.');
  await ui.consent('Create a second namespace');
  await ui.confirm();
  expect(await contentOf(cluster, key)).toBe('2');
});

test('every dialog that changes a configuration names it with namespace and group', async ({ ui, page, cluster }) => {
  await cluster.call('PUT /namespace', { namespace: 'p1' }, { name: 'Production' });
  const key = { namespace: 'p1', group: 'SHOP', dataId: 'a.txt' };
  for (const content of ['1', '2']) await cluster.publish({ ...key, content });
  await cluster.publish({ ...key, content: '3', gray: { name: 'beta', rule: '10.0.0.1' } });
  await ui.open(at('/config', key));
  for (const button of ['Roll back', 'Promote', 'End', 'Delete', 'Clone']) {
    await ui.button(button).click();
    await expect(ui.dialog.getByRole('heading')).toHaveText(/a\.txt.*Production \(p1\) \/ SHOP/);
    await page.keyboard.press('Escape');
  }
});

test('gray addresses are checked in place, and can be chosen from the listeners', async ({ ui, cluster, listen }) => {
  const key = { namespace: 'choice', dataId: 'a.txt' };
  await cluster.publish({ ...key, content: 'one' });
  const held = await listen(key, 2);
  await ui.open(at('/config', key));
  await ui.append('one', '!');
  await ui.button('Review and publish').click();
  await ui.field('Publish to').selectOption('addresses');
  await ui.field('IP addresses').fill('10.0.0');
  await expect(ui.dialog).toContainText('“10.0.0” is not an IP address.');
  await ui.field('Publish to').selectOption('labels');
  await expect(ui.dialog).not.toContainText('IP address');
  await ui.field('Name', ui.dialog).fill('west');
  await ui.field('Labels').fill('zone=wset');
  await expect(ui.plan).toContainText('This rule reaches no listener');
  await ui.field('Publish to').selectOption('addresses');
  await ui.field('IP addresses').fill('');
  await ui.dialog.getByText('127.0.0.12 shop-2').click();
  await expect(ui.plan).toContainText('1 of 2');
  await expectAccessible(ui.page);
  await ui.confirm();
  await expect.poll(held).toEqual(['one', 'one!']);
});

test('selected configurations are cloned over what the user ticks, and deleted', async ({ ui, page, cluster }) => {
  const [dev, prod] = ['dev', 'prod'].map((namespace) => (dataId) => ({ namespace, dataId }));
  for (const dataId of ['kept', 'new', 'same', 'taken']) await cluster.publish({ ...dev(dataId), content: 'dev' });
  for (const [dataId, content] of Object.entries({ kept: 'prod', same: 'dev', taken: 'prod' }))
    await cluster.publish({ ...prod(dataId), content });
  await ui.open(at('/configs', { namespace: 'dev' }));
  await ui.field('Select all').check();
  await ui.shoot('selection');
  await ui.button('Clone').click();
  await ui.field('Namespace', ui.dialog).selectOption('prod');
  await ui.button('Diff', ui.row('taken', ui.dialog)).click();
  await expect(ui.diff).toHaveText(['prod', 'dev']);
  await ui.field('overwrite', ui.row('taken', ui.dialog)).check();
  await ui.shoot('batch-clone');
  await expectAccessible(page);

  await cluster.publish({ ...prod('taken'), content: 'fixed by hand' });
  await ui.submit();
  await expect(ui.dialog.getByRole('alert')).toContainText('Someone else changed this meanwhile');
  await expect(ui.diff).toHaveText(['fixed by hand', 'dev']);
  await expect(ui.field('overwrite', ui.row('taken', ui.dialog))).not.toBeChecked();
  await ui.field('overwrite', ui.row('taken', ui.dialog)).check();
  await ui.consent('I have seen the other change. Go on with mine.');
  await ui.confirm();
  await expect(ui.result).toContainText('DEFAULT_GROUP/kept: not overwritten');
  const contents = await Promise.all(['kept', 'new', 'taken'].map((dataId) => contentOf(cluster, prod(dataId))));
  expect(contents).toEqual(['prod', 'dev', 'dev']);

  for (const dataId of ['new', 'taken']) await ui.field(`Select ${dataId}`).check();
  await ui.change('Delete', page, { Reason: 'moved to prod' });
  await expect(names(ui)).toHaveText(['kept', 'same']);
  await ui.field('Status').selectOption('deleted');
  await expect(ui.row('taken')).toContainText(/moved to prodadmin\d+ s ago/);
  await ui.shoot('deleted');
});

test("an import's plan has diffs and reasons, and does not overwrite a later change", async ({
  ui,
  page,
  cluster,
  listen,
}) => {
  const [from, to] = ['zipped', 'unzipped'].map((namespace) => (dataId) => ({ namespace, dataId }));
  await cluster.publish({ ...from('a.yaml'), content: 'size: 2' });
  await cluster.publish({ ...from('broken.json'), content: '{', force: true });
  await cluster.publish({ ...to('a.yaml'), content: 'size: 1' });
  await cluster.publish({ ...to('a.yaml'), content: 'size: 9', gray: { name: 'beta', rule: '127.0.0.11' } });
  const held = await listen(to('a.yaml'), 2);
  await ui.open(at('/configs', { namespace: 'zipped' }));
  const [download] = await Promise.all([page.waitForEvent('download'), ui.button('Export').click()]);
  await ui.field('Namespace').selectOption('unzipped');
  await ui.button('Import').click();
  await ui.dialog.locator('[type=file]').setInputFiles({ name: 'a.zip', mimeType: '', buffer: Buffer.from('a') });
  await ui.field('Accept syntax errors').check();
  await ui.dialog.locator('[type=file]').setInputFiles(await download.path());
  await expect(ui.field('Accept syntax errors')).not.toBeChecked();
  await ui.field('Overwrite configurations that exist and differ').check();
  await expect(ui.row('broken.json', ui.dialog)).toContainText('not valid JSON');
  await expect(ui.row('a.yaml', ui.dialog)).toContainText('keeps this change from: 1');
  await ui.button('Diff', ui.row('a.yaml', ui.dialog)).click();
  await expect(ui.diff).toHaveText(['size: 1', 'size: 2']);
  await ui.shoot('import');

  await cluster.publish({ ...to('a.yaml'), content: 'size: 3' });
  await ui.submit();
  await expect(ui.diff).toHaveText(['size: 3', 'size: 2']);
  await ui.consent('I have seen the other change. Go on with mine.');
  await ui.confirm();
  await expect(ui.result).toContainText(/broken\.json: .*not valid JSON/);
  await expect(ui.result).toContainText('Gray content beta');
  await ui.shoot('import-result');
  await expect.poll(held).toEqual(['size: 9', 'size: 2']);
});

test('a reader sees who changed what, when and why', async ({ ui, page, cluster }) => {
  const key = { namespace: 'story', dataId: 'z.yaml' };
  await cluster.publish({ ...key, dataId: 'a.yaml', content: 'other: 1' });
  const good = await cluster.publish({ ...key, content: 'size: 1' }, { reason: 'first' });
  await cluster.publish({ ...key, content: 'size: 2' }, { reason: 'more load' });
  // Only Nacos' routes record a publish that changes nothing.
  const form = { tenant: 'story', group: 'DEFAULT_GROUP', dataId: key.dataId, content: 'size: 2', type: 'yaml' };
  await page.request.post(`${cluster.nodes[0].url}/nacos/v1/cs/configs?accessToken=${cluster.token}`, { form });
  await ui.open(at('/config', key));
  await ui.button('Diff', ui.row('repeat')).click();
  await expect(ui.diff).toHaveText(['size: 1', 'size: 2']);
  await page.keyboard.press('Escape');
  await ui.change('Roll back', ui.row('first'), { Reason: 'too many connections' });
  await expect(ui.row(`Rolled back to ${good}`)).toContainText('too many connections');
  await ui.panel('History').scrollIntoViewIfNeeded();
  await ui.shoot('history');
  await ui.link('Overview').click();
  await expect(ui.panel('Recent changes')).toContainText(
    new RegExp(`rolled back to revision ${good} by admin.*too many connections`),
  );
  await ui.shoot('overview');

  const reader = await cluster.createUser('curious', 'story:*:config/*', 'r');
  await page.context().clearCookies();
  await page.goto(`${cluster.nodes[0].url}/ui/configs`);
  await ui.logIn(reader);
  await expect(names(ui)).toHaveText(['a.yaml', 'z.yaml']);
  await ui.field('Order').selectOption('time');
  await expect(names(ui)).toHaveText(['z.yaml', 'a.yaml']);
  await ui.link('History').click();
  await expect(names(ui)).toHaveCount(4);
  await ui.shoot('changes');
  await ui.button('Diff', ui.row('more load')).click();
  await expect(ui.diff).toHaveText(['size: 1', 'size: 2']);
  await page.keyboard.press('Escape');
  for (const [label, none, all] of [
    ['User', 'nobody', 'admin'],
    ['From', '2999-01-01T00:00', '2001-01-01T00:00'],
    ['Until', '2002-01-01T00:00', '2999-01-01T00:00'],
  ]) {
    await ui.field(label).fill(none);
    await expect(page.getByText('Nothing matches.')).toBeVisible();
    await ui.field(label).fill(all);
    await expect(names(ui)).toHaveCount(4);
  }
});

test('configurations are found by wildcard, tag, content, listener and palette', async ({
  ui,
  page,
  cluster,
  listen,
}) => {
  const key = { namespace: 'search', dataId: 'my-order.yaml' };
  await cluster.publish({ ...key, content: 'readTimeout: 1', tags: 'billing' });
  await cluster.publish({ ...key, dataId: 'other.yaml', content: 'a: 1' });
  await listen(key, 1);
  await ui.open(at('/configs', { namespace: 'search' }));
  for (const [label, text] of [
    ['Data ID, group, app or tag', '*order*'],
    ['Data ID, group, app or tag', 'billing'],
    ['Text in the content', 'readtimeout'],
  ]) {
    await expect(names(ui)).toHaveCount(2);
    await ui.field(label).fill(text);
    await expect(names(ui)).toHaveText([key.dataId]);
    await ui.field(label).fill('');
  }
  await ui.field('Address of a listener').fill('127.0.0.11');
  await expect(ui.row(key.dataId)).toContainText('shop-1');
  await ui.shoot('by-address');

  await page.goto(`${cluster.nodes[0].url}/ui/`);
  await ui.loaded();
  await expect(page).toHaveURL(/namespace=search/);
  await page.keyboard.press('Control+k');
  await ui.field('Search').fill('my-ord');
  await expect(ui.dialog.getByRole('option', { selected: true })).toHaveText([/my-order/]);
  await page.keyboard.press('Enter');
  await expect(ui.row('127.0.0.11', ui.panel('Rollout'))).toContainText('shop-1');
  await page.goto(`${cluster.nodes[0].url}/ui/configs`);
  await expect(ui.field('Namespace')).toHaveValue('public');
});

test('a long text fills the window, and its edit is marked and outlasts the login', async ({ ui, page, cluster }) => {
  const key = { namespace: 'long', dataId: 'long.properties' };
  const lines = Array.from({ length: 600 }, (_, i) => `line${i}=${i}\n`);
  await cluster.publish({
    ...key,
    content: `url=jdbc:mysql://db/shop?${'option=true&'.repeat(30)}\n${lines.join('')}`,
  });
  await ui.open(at('/configs', { namespace: 'long' }));
  await ui.link(key.dataId).click();
  await ui.append('line1=', '!');
  await expect(ui.editor.getByText('line25=')).toBeInViewport();
  expect(await page.locator('.cm-scroller').evaluate((e) => e.scrollWidth - e.clientWidth)).toBe(0);
  await ui.shoot('long-text');
  await page.goBack();
  await expect(ui.row(key.dataId)).toContainText('not published');
  await ui.shoot('edit-in-list');
  await page.context().clearCookies();
  await expect(page.getByRole('main')).toContainText('Your login has ended. Your unpublished text is kept');
  await ui.shoot('login-ended');
  await ui.logIn(cluster.admin);
  await ui.link('Access').click();
  await ui.button('New user').click();
  await expect(ui.dialog.getByRole('heading')).toHaveText('New user');
});

test('the memory of configurations is shown and limited, and Undo lifts the limit', async ({ ui, cluster }) => {
  await cluster.call('PUT /namespace', { namespace: 'limited' }, {});
  for (const content of ['a', 'b'])
    await cluster.publish({ namespace: 'limited', dataId: 'a', content: content.repeat(9000) });
  await ui.open('/namespaces');
  await ui.change('Quota', ui.row('limited'), { 'Configurations in MiB, with their history': '2' });
  await expect(ui.row('limited')).toContainText(/KiB \/ 2 MiB · history [\d.]+ KiB/);
  await ui.shoot('quota');
  await ui.button('Undo').click();
  await expect(ui.row('limited')).not.toContainText('2 MiB');
});

test('a configuration that was deleted during a gray release is restored', async ({ ui, cluster }) => {
  const key = { namespace: 'undone', dataId: 'a' };
  await cluster.publish({ ...key, content: 'formal' });
  await cluster.publish({ ...key, content: 'gray', gray: { name: 'beta', rule: '10.0.0.1' } });
  await ui.open(at('/config', key));
  await ui.change('Delete');
  await ui.change('Restore');
  await expect(ui.panel('History')).toContainText('Restored from');
  expect(await contentOf(cluster, key)).toBe('formal');
});

test('on a phone and in Chinese, a row has two lines and a plan fits', async ({ ui, page, cluster, listen }) => {
  const key = { namespace: 'mobile', dataId: 'order-0.yaml' };
  for (let i = 0; i < 9; i++)
    await cluster.publish(
      { ...key, dataId: `order-${i}.yaml`, content: 'password: a\nsize: 1\n', description: '订单服务' },
      { reason: '初始配置' },
    );
  await cluster.publish({ ...key, content: 'password: a\nsize: 2\n', gray: { name: 'beta', rule: '127.0.0.11' } });
  await cluster.publish({ ...key, content: 'password: b\nsize: 1\n' }, { reason: '更换密码' });
  await listen(key, 3);
  await page.addInitScript(() => localStorage.setItem('rollcall-language', 'zh-CN'));
  const fits = () =>
    [...document.querySelectorAll('html, .panel, [role=dialog]')].every((e) => e.scrollWidth <= e.clientWidth + 1);
  for (const [device, size] of Object.entries({ desktop: page.viewportSize(), phone })) {
    const inspect = async (name, shown) => {
      await expect(page.getByText(shown).first()).toBeVisible();
      await expect.poll(() => page.evaluate(fits), name).toBe(true);
      await ui.shoot(`zh-${device}-${name}`);
    };
    await page.setViewportSize(size);
    await ui.open(at('/configs', { namespace: 'mobile' }));
    await inspect('list', key.dataId);
    expect((await ui.row(key.dataId).boundingBox()).height).toBeLessThan(64);
    await ui.field(`选择 ${key.dataId}`).check();
    await ui.field('选择 order-1.yaml').check();
    await ui.button('删除').click();
    await inspect('delete', 'DEFAULT_GROUP/order-1.yaml');
    await ui.open(at('/changes', { in: 'mobile', kind: 'config' }));
    await inspect('changes', '更换密码');
    await ui.open(at('/config', key));
    await inspect('config', '1 个使用灰度内容 beta');
    await ui.button('全量发布').click();
    await inspect('promote', '敏感值不同');
  }
});

test('a swapped image says what is undecided, and an administrator ends the wait', async ({ page, ui }) => {
  const main = page.getByRole('main');
  await withCluster({ size: 1, flags: { join: undefined } }, async ({ nodes: [node] }) => {
    await node.kill();
    Object.assign(node.env, { NACOS_AUTH_ENABLE: 'true', MODE: 'cluster' }); // too late: only an empty node follows them
    await node.start();
    await page.goto(`${node.url}/nacos/index.html`);
    await expect(main).toContainText('Set ROLLCALL_AUTH to true or false');
    await expect(main).toContainText('This node runs alone');
    await node.kill();
    Object.assign(node.env, { ROLLCALL_AUTH: 'false', MODE: 'standalone' });
    await node.start();
    await expect(main).not.toContainText("Nacos' image");
  });

  await withCluster({ size: 1, auth: true, flags: { 'await-import': true } }, async (cluster) => {
    const open = async (account) => {
      await page.context().clearCookies();
      await page.goto(`${cluster.nodes[0].url}/ui/configs`);
      await ui.logIn(account);
      await expect(main).toContainText('The cluster waits for an import');
    };
    await open(await cluster.createUser('reader', 'public:*:config/*', 'r'));
    await expect(ui.button('Turn off protection')).toHaveCount(0);

    const listener = longPoll(cluster);
    await open(cluster.admin);
    await ui.button('Turn off protection').click();
    await expect(page.getByRole('dialog')).toContainText('public/SHOP/db.yaml (127.0.0.1)');
    await ui.confirm();
    await expect(main).not.toContainText('The cluster waits for an import');
    expect(await cluster.call('GET /configs/hold')).toMatchObject({ set: false });
    expect(await listener).toContain('db.yaml');
  });

  await withCluster({ size: 1, auth: true }, async (cluster) => {
    await page.context().clearCookies();
    await page.goto(`${cluster.nodes[0].url}/ui/`);
    await ui.logIn(cluster.admin);
    await expect(main).toContainText('No problems');
    await longPoll({ nodes: cluster.nodes, token: 'of-the-lost-cluster' });
    await expect(main).toContainText('Empty-cluster protection is on');
    await expect(main).not.toContainText('No problems');
    await ui.button('Turn off protection').click();
    const dialog = page.getByRole('dialog');
    await expect(dialog).toContainText('These listeners are refused');
    await expect(dialog.getByRole('button', { name: 'Turn off protection' })).toBeDisabled();
    await dialog.getByLabel('Turn it off although listeners are refused').check();
    await ui.confirm();
    await expect(main).not.toContainText('Empty-cluster protection is on');
  });

  /** Waits as a client that has a copy of a configuration which the cluster lacks. */
  async function longPoll({ nodes, token }) {
    const response = await fetch(`${nodes[0].url}/nacos/v1/cs/configs/listener?accessToken=${token}`, {
      method: 'POST',
      headers: { 'Long-Pulling-Timeout': '120000' },
      body: new URLSearchParams({ 'Listening-Configs': `db.yaml\x02SHOP\x02${'0'.repeat(32)}\x01` }),
    });
    return response.text();
  }
});
