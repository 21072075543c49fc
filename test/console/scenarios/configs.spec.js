import { configListener } from '../kit/clients.js';
import { Console, daily, expect, test, withCluster } from '../kit/fixtures.js';

const pageOf = (key) => `/config?${new URLSearchParams(key)}`;
const contentOf = async (cluster, key) => (await cluster.call('GET /config', key)).content;

test('a configuration is edited, reaches a listener, is rolled back, released gray, deleted and restored', async ({
  ui,
  page,
  cluster,
}) => {
  const key = { dataId: 'pool.yaml' };
  const first = await cluster.publish({ ...key, content: 'pool:\n  size: 1\n' });
  const listener = await configListener(cluster, cluster.nodes[1], key);
  const scripts = [];
  page.on('request', (request) => request.resourceType() === 'script' && scripts.push(request.url()));
  await ui.open('/configs?q=POOL&content=size');
  expect(scripts.join()).not.toContain('codemirror');
  await ui.link(key.dataId).click();

  await ui.append('size', '0: x');
  expect(scripts.join()).toContain('codemirror');
  await ui.button('Review and publish').click();
  await expect(ui.plan).toContainText('line 2, column 11');
  await ui.cancel();
  await expect(ui.editor.locator('.fault')).toHaveText('  size: 10: x');
  await ui.editor.focus();
  for (let i = 0; i < 3; i++) await page.keyboard.press('Delete'); // the cursor is at the error
  await ui.field('Application').fill('shop');
  await ui.button('Review and publish').click();
  await expect(ui.diff).toHaveText(['  size: 1', '  size: 10']);
  await ui.confirm();
  await expect.poll(() => listener.held).toBe('pool:\n  size: 10\n');
  const { version } = await cluster.call('GET /config', key);
  expect(version.appName).toBe('shop');
  const client = ui.row('127.0.0.1', ui.panel('Rollout')).getByRole('cell');
  await expect(client).toHaveText([/./, /.*/, 'n2', `${version.revision}`, `${version.revision}`, '', 'current']);

  await ui.button('Roll back', ui.row(new RegExp(`^${first}Created`))).click();
  await expect(ui.diff).toHaveText(['  size: 10', '  size: 1']);
  await ui.confirm();
  await expect.poll(() => listener.held).toBe('pool:\n  size: 1\n');
  expect((await cluster.call('GET /audit', { q: 'rollback' })).items).toMatchObject([{ action: 'config.publish' }]);

  await ui.append('size', '5');
  await ui.openDialog('Review and publish');
  await ui.field('Publish to').selectOption('addresses');
  await ui.confirm({ 'IP addresses': '127.0.0.1' });
  await expect.poll(() => listener.held).toBe('pool:\n  size: 15\n');
  await expect(client.nth(5)).toHaveText('beta: Addresses 127.0.0.1');
  expect(await contentOf(cluster, key)).toBe('pool:\n  size: 1\n');
  await ui.change('Promote');
  await expect(ui.editor).toContainText('size: 15');
  await expect(ui.panel('Gray release beta')).toHaveCount(0);

  await ui.button('Delete').click();
  await expect(ui.dialog).toContainText('Listeners that lose this content: 1 of 1.');
  listener.close();
  await ui.confirm();
  await ui.link('Configurations').click();
  await ui.field('Status').selectOption('deleted');
  await ui.change('Restore', ui.row(key.dataId));
  expect(await contentOf(cluster, key)).toBe('pool:\n  size: 15\n');
});

test('two editors conflict, a login expires, and no text is lost', async ({ ui, page, cluster, browser }) => {
  const key = { namespace: 'team', dataId: 'shared.properties' };
  await cluster.publish({ ...key, content: 'a=1\nb=1\n' });
  const account = await cluster.createUser('lin', 'team:*:config/*', 'rw');
  const lin = new Console(await browser.newPage(), cluster);
  await lin.page.goto(`${cluster.nodes[0].url}/ui/`);
  await lin.logIn(account);
  await lin.link(key.dataId).click(); // she starts at the configurations of her namespace
  await lin.append('b=1', ' lin');
  await ui.open(pageOf(key));
  await ui.append('a=1', ' admin');

  await ui.button('Review and publish').click();
  await expect(ui.diff).toHaveText(['a=1', 'a=1 admin']);
  await lin.change('Review and publish');
  await ui.submit();
  await expect(ui.dialog).toContainText('lin published revision');
  await expect(ui.diff).toHaveText(['a=1', 'b=1 lin', 'a=1 admin', 'b=1']);
  expect(await contentOf(cluster, key)).toBe('a=1\nb=1 lin\n');
  await ui.cancel();
  await ui.button('Discard').click();
  await expect(ui.editor).toContainText('b=1 lin');
  await expect(ui.panel('Your earlier text')).toContainText('a=1 admin');
  await ui.button('Back into the editor').click();

  const questions = [];
  page.once('dialog', (dialog) => dialog.dismiss(questions.push(dialog.message())));
  await ui.link('Nodes').click();
  expect(questions).toEqual(['Your changes are not published. Leave anyway?']);
  await page.context().clearCookies();
  await page.evaluate(() => dispatchEvent(new Event('visibilitychange'))); // spares the wait for the next poll
  await ui.logIn(cluster.admin);
  await ui.button('Review and publish').click();
  await expect(ui.dialog.locator('[type=submit]')).toHaveText(/^Publish over revision \d+$/);
  await ui.consent('I have seen the other change. Go on with mine.');
  await ui.confirm();
  expect(await contentOf(cluster, key)).toBe('a=1 admin\nb=1\n');
  await ui.button('Diff', ui.row('lin', ui.panel('History'))).click();
  await expect(ui.diff).toHaveText(['b=1', 'b=1 lin']);
  await lin.page.close();
});

test('an edit keeps the bytes of other lines, and markup stays text', daily, async ({ ui, page, cluster }) => {
  const markup = '<img src=x>\u202e\u0007';
  const shown = '<img src=x>‹U+202E›‹U+0007›';
  for (const [dataId, before, after] of [
    ['crlf', `one\r\ntwo\r\n${markup}\r\n`, `one\r\ntwo!\r\nnew\r\n${markup}\r\n`],
    ['mixed', `\ufeffone\rtwo\r\n\n\n${markup}`, `\ufeffone\rtwo!\r\nnew\n\n\n${markup}`],
  ]) {
    await cluster.publish({ dataId, content: before, description: markup });
    await ui.open(pageOf({ dataId }));
    await ui.append('two', '!\nnew');
    await expect(ui.editor).toContainText(shown);
    await ui.button('Review and publish').click();
    await expect(ui.diff).toHaveText(['two', 'two!', 'new']);
    await expect(ui.dialog).toContainText(shown);
    await expect(page.locator('img[src=x]')).toHaveCount(0);
    await ui.confirm();
    expect(await cluster.call('GET /config', { dataId })).toMatchObject({
      content: after,
      version: { description: markup },
    });
  }
});

test('a configuration is created, forced, cloned, exported and imported', daily, async ({ ui, page, cluster }) => {
  await cluster.call('PUT /namespace', { namespace: 'copy' }, {});
  const key = { dataId: 'rules.json' };
  const copy = { ...key, namespace: 'copy' };
  await ui.open('/configs');
  await ui.openDialog('New configuration');
  await ui.field('Data ID', ui.dialog).fill(key.dataId);
  await ui.button('Create').click();
  await ui.editor.fill('{"qps": }');
  await ui.button('Review and publish').click();
  await ui.consent('Publish although applications may fail to load it');
  await ui.confirm();
  await ui.openDialog('Clone');
  await ui.field('Namespace', ui.dialog).selectOption('copy');
  await ui.confirm();
  expect(await cluster.call('GET /config', copy)).toMatchObject({ content: '{"qps": }', version: { type: 'json' } });

  await ui.link('Configurations').click();
  const [download] = await Promise.all([page.waitForEvent('download'), ui.button('Export').click()]);
  await cluster.publish({ ...copy, content: '{}' });
  await ui.button('Import').click();
  await ui.dialog.locator('[type=file]').setInputFiles(await download.path());
  await expect(ui.row(key.dataId, ui.dialog)).toContainText('it exists and differs');
  await ui.field('Overwrite configurations that exist and differ').check();
  await expect(ui.row(key.dataId, ui.dialog)).toContainText('not valid JSON');
  await ui.field('Accept syntax errors').check();
  await expect(ui.row(key.dataId, ui.dialog)).toContainText('overwrite');
  expect(await contentOf(cluster, copy)).toBe('{}');
  await ui.confirm();
  expect(await contentOf(cluster, copy)).toBe('{"qps": }');
});

test(
  'the editor says why it is read-only, and the list why there is no service',
  daily,
  async ({ ui, page, cluster }) => {
    const secret = { dataId: 'cipher-db' };
    await cluster.publish({ ...secret, content: 'c2VjcmV0', encryptedDataKey: 'key' });
    await ui.open(pageOf(secret));
    await expect(page.getByRole('main')).toContainText('encrypts cipher- configurations');
    await expect(ui.editor).toHaveAttribute('aria-readonly', 'true');
    await ui.change('Clone', page, { Group: 'other' });
    expect(await cluster.call('GET /config', { ...secret, group: 'other' })).toMatchObject({ encryptedDataKey: 'key' });

    await cluster.publish({ dataId: 'plain', content: 'text' });
    const reader = await cluster.createUser('reader', 'public:*:config/*', 'r');
    await page.context().clearCookies();
    await page.goto(`${cluster.nodes[0].url}/ui${pageOf({ dataId: 'plain' })}`);
    await ui.logIn(reader);
    await expect(page.getByRole('main')).toContainText('your account may not change');
    await expect(ui.editor).toHaveAttribute('aria-readonly', 'true');
    await expect(page.getByRole('main').getByRole('button')).toHaveText(['Copy', 'Diff']);

    await withCluster({ size: 1, auth: false, flags: { 'config-service': false } }, async ({ nodes }) => {
      await page.goto(`${nodes[0].url}/ui/configs`);
      await expect(page.getByRole('alert')).toContainText('The configuration service is off');
    });
  },
);
