// Nobody's change of a configuration is lost, and nothing unseen is published or exported.
import { readFileSync } from 'node:fs';
import { expectAccessible } from '../kit/axe.js';
import { daily, expect, test } from '../kit/fixtures.js';
import { at, phone } from '../kit/pages.js';

test.use({ clusterOptions: { size: 1 } });

const goOn = 'I have seen the other change. Go on with mine.';
const contentOf = async (cluster, key) => (await cluster.call('GET /config', key)).content;
const draftsIn = async (cluster, namespace) => (await cluster.call('GET /configs/drafts', { namespace })).items;

async function openEditor({ ui, cluster }, namespace, content) {
  const key = { namespace, group: 'DEFAULT_GROUP', dataId: 'db.properties' };
  await cluster.publish({ ...key, content });
  await ui.open(at('/config', key));
  return key;
}

test('a gray publish meets a change of the formal content, and a merge keeps both', async ({ ui, cluster }) => {
  const key = await openEditor({ ui, cluster }, 'gray', 'a=1\r\nb=1\r\n');
  await ui.append('a=1', '0');
  await ui.openDialog('Review and publish');
  await ui.field('Publish to').selectOption('tag');
  await ui.field('Tag', ui.dialog).fill('blue');
  await expect(ui.plan).toContainText('Starts gray release tag_blue.');
  await expect(ui.submitButton).toBeEnabled();
  await cluster.publish({ ...key, content: 'a=1\r\nb=2\r\n' });
  await ui.submit({ Reason: 'try it' });
  await expect(ui.dialog).toContainText('admin published revision');
  await expect(ui.submitButton).toBeDisabled();
  expect((await cluster.call('GET /config', key)).grays).toBeUndefined();
  await ui.shoot('merge-conflict');

  await ui.button('Merge', ui.dialog).click();
  await expect(ui.dialog).toContainText('both changes are kept');
  await ui.button('Use the merged text').click();
  await expect(ui.field('Reason')).toHaveValue('try it');
  await expect(ui.diff).toHaveText(['a=1', 'a=10']);
  await ui.confirm();
  expect(await contentOf(cluster, { ...key, gray: 'tag_blue' })).toBe('a=10\r\nb=2\r\n');
});

test('the edit of a gray text takes up a change of the formal one', daily, async ({ ui, cluster }) => {
  const key = { namespace: 'regray', dataId: 'db.properties' };
  await cluster.publish({ ...key, content: 'a=1\nb=1\n' });
  await cluster.publish({ ...key, content: 'a=2\nb=1\n', gray: { name: 'tag_blue', rule: 'blue' } });
  await ui.open(at('/config', { ...key, gray: 'tag_blue' }));
  await ui.append('a=2', '0');
  await cluster.publish({ ...key, content: 'a=1\nb=2\n' });
  await ui.openDialog('Merge');
  await ui.button('Use the merged text').click();
  await ui.change('Review and publish');
  expect(await contentOf(cluster, { ...key, gray: 'tag_blue' })).toBe('a=20\nb=2\n');
});

for (const [locale, viewport, details] of [
  ['en-US', phone, {}],
  ['en-US', { width: 1366, height: 800 }, daily],
  ['zh-CN', phone, daily],
  ['zh-CN', { width: 1366, height: 800 }, daily],
])
  test(
    `overlaps are merged by keyboard, masked, in ${locale} at ${viewport.width} px`,
    details,
    async ({ browser, watch, cluster }) => {
      const [merge, use, reveal, reason] =
        locale === 'en-US'
          ? ['Merge', 'Use the merged text', 'Show secrets', 'Reason']
          : ['合并', '使用合并后的文本', '显示敏感值', '原因'];
      const ui = watch(await browser.newPage({ locale, viewport }));
      const { page } = ui;
      const key = { namespace: `overlap-${locale}-${viewport.width}`, dataId: 'db.properties' };
      const text = (password, pool, queue, tail = '') =>
        `secret=unchanged-one\npassword=${password}\nurl=db\npool=${pool}\nqueue=${queue}\nend=1${tail}\n`;
      await cluster.publish({ ...key, content: text('first-one', 1, 1) });
      await ui.open(at('/config', key));
      ui.editor = page.locator('.cm-content');
      for (const [line, typed] of [
        ['password', '-mine'],
        ['pool', '0'],
        ['end', '\nmine=1'],
      ])
        await ui.append(line, typed);
      await cluster.publish({ ...key, content: text('their-one', 1, 2, '\ntheirs=1') });
      await ui.button(merge).press('Enter');
      const overlaps = ui.dialog.getByRole('radiogroup');
      await expect(overlaps).toHaveCount(2);
      await expect(overlaps.first().locator('.cm-changedLine')).toHaveText(['password=••••••', 'password=••••••']);
      await expect(ui.button(use)).toBeDisabled();
      await expect(overlaps.first().locator('.cm-changedLine').last()).toBeInViewport();
      expect(await ui.dialog.innerHTML()).not.toMatch(/(their|first|unchanged)-one/);
      expect(await ui.dialog.evaluate((dialog) => dialog.scrollWidth - dialog.clientWidth)).toBe(0);
      await expectAccessible(page, 'merge');
      await ui.shoot(`merge-${locale}-${viewport.width}`);
      await ui.button(reveal, ui.dialog).press('Enter');
      await expect(overlaps.first().locator('.cm-changedLine')).toHaveText([
        'password=their-one',
        'password=first-one-mine',
      ]);
      await expect(ui.dialog).not.toContainText('unchanged-one');

      await overlaps.first().getByRole('textbox').last().focus();
      for (const key of ['Tab', 'ArrowRight', 'Tab', 'Tab', 'Tab', 'ArrowLeft']) await page.keyboard.press(key);
      await ui.button(use).and(page.locator(':enabled')).press('Enter');
      await page.getByRole('button', { name: /^(Review and publish|对比并发布)$/ }).click();
      await expect(ui.diff.last()).toHaveText('mine=1');
      await ui.field(reason).fill('both');
      await ui.submitButton.click();
      await expect(ui.dialog).toHaveText([]);
      expect(await contentOf(cluster, key)).toBe(text('first-one-mine', 10, 2, '\ntheirs=1\nmine=1'));
      await page.close();
    },
  );

test('a line that is copied from a diff is real or refused, and a mask is not published', async ({
  ui,
  page,
  cluster,
}) => {
  const long = `note=${'x'.repeat(300)}`;
  const key = await openEditor({ ui, cluster }, 'copy', `${long}\npassword=first-one\n`);
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await ui.append('password', '2');
  await ui.button('Discard').click();
  const earlier = ui.panel('Your earlier text');
  const copy = async (line) => {
    await line.selectText();
    await page.keyboard.press('ControlOrMeta+C');
    return page.evaluate(() => navigator.clipboard.readText());
  };
  const added = earlier.locator('[data-kind=added] code');
  expect(await copy(added)).toBe('');
  await expect(earlier).toContainText('Nothing was copied');
  expect(await copy(earlier.locator('[data-kind=same] code'))).toBe(`${long}\n`);
  await ui.button('Show secrets', earlier).click();
  expect((await copy(added)).trim()).toBe('password=first-one2');

  await ui.append('note', '\ntoken=••••••');
  await ui.openDialog('Review and publish');
  await expect(ui.dialog).toContainText('Line 2 has the mask in place of a secret');
  await expect(ui.plan.getByRole('checkbox')).toHaveCount(0);
  await ui.field('Reason').fill('by Enter');
  await page.keyboard.press('Enter');
  await expect(ui.submitButton).toBeDisabled();
  expect(await contentOf(cluster, key)).toContain('first-one');
});

test('what is typed during a slow publish stays', async ({ ui, page, cluster }) => {
  const key = await openEditor({ ui, cluster }, 'slow', 'a=1\nb=1\n');
  const { promise: released, resolve: release } = Promise.withResolvers();
  await page.route('**/configs/changes?*', (route) => released.then(() => route.continue()), { times: 1 });
  await ui.append('a=1', '0');
  await ui.openDialog('Review and publish');
  await ui.submit();
  await ui.cancel();
  await ui.append('b=1', '5');
  release();
  await expect(ui.result.last()).toContainText('Publish: done');
  await expect(ui.editor).toContainText('b=15');
  await ui.openDialog('Review and publish');
  await expect(ui.diff).toHaveText(['b=1', 'b=15']);
  await expect(ui.dialog).not.toContainText('while you were editing');
  await ui.confirm();
  expect(await contentOf(cluster, key)).toBe('a=10\nb=15\n');
});

test(
  'a draft whose response is lost is found, and not made again after its discarding',
  daily,
  async ({ ui, page, cluster }) => {
    await openEditor({ ui, cluster }, 'lost', 'a=1\n');
    await page.route('**/configs/drafts?reason*', (route) => route.fetch().then(() => route.abort()));
    await ui.append('a=1', '0');
    await ui.openDialog('Review and publish');
    await ui.field('Save as a draft instead of publishing').check();
    await ui.submit();
    await expect(ui.dialog).toContainText('It may have been stored');
    const [{ id }] = await draftsIn(cluster, 'lost');
    await cluster.call('DELETE /configs/draft', { id });
    await ui.submitButton.click();
    await expect(ui.result).toContainText('the change was stored');
    expect(await draftsIn(cluster, 'lost')).toEqual([]);
  },
);

test('a corrected draft replaces the old one, and its author sees why it was discarded', async ({
  ui,
  page,
  cluster,
}) => {
  const key = { namespace: 'corrected', dataId: 'db.properties' };
  await cluster.publish({ ...key, content: 'pool=1\n' });
  const account = await cluster.createUser('ann', 'corrected:*:config/*', 'rd');
  await page.goto(`${cluster.nodes[0].url}/ui${at('/config', key)}`);
  await ui.logIn(account);
  await ui.append('pool=1', '0');
  await ui.change('Review and draft');
  const [old] = await draftsIn(cluster, key.namespace);
  await ui.openDialog('Review');
  await ui.button('Back into the editor', ui.dialog).click();
  await ui.append('pool=10', '0');
  await ui.change('Review and draft');
  const waiting = await draftsIn(cluster, key.namespace);
  expect(waiting).toHaveLength(1);
  const [{ id }] = waiting;
  expect((await cluster.call('GET /configs/draft', { id })).texts[0].newText).toBe('pool=100\n');

  await cluster.call('DELETE /configs/draft', { id, reason: 'far too large' });
  await page.reload();
  await expect(ui.main).toContainText(`admin discarded draft ${id}. Reason: far too large`);
  await expectAccessible(page, 'decided');
  await ui.shoot('draft-decided');
  await page.goto(`${cluster.nodes[0].url}/ui${at('/configs', { namespace: key.namespace, draft: old.id })}`);
  await expect(ui.dialog).toContainText(`ann replaced draft ${old.id} by draft ${id}.`);
});

test('a correction stays a draft, and replaces the earlier one also if it is retyped', async ({ ui, cluster }) => {
  const key = await openEditor({ ui, cluster }, 'retyped', 'pool=1\n');
  const asDraft = ui.field('Save as a draft instead of publishing', ui.dialog);
  for (const typed of ['0', '5']) {
    await ui.append('pool=1', typed);
    await ui.openDialog('Review and publish');
    await asDraft.check();
    await ui.confirm();
  }
  expect(await draftsIn(cluster, key.namespace)).toHaveLength(1);
  await ui.openDialog('Review');
  await ui.button('Back into the editor', ui.dialog).click();
  await ui.append('pool=15', '0');
  await ui.openDialog('Review and publish');
  await expect(asDraft).toBeChecked();
});

test('the author of a draft sees who discarded it', daily, async ({ ui, cluster }) => {
  const key = await openEditor({ ui, cluster }, 'decided', 'pool=1\n');
  for (const [content, decide, reason] of [
    ['pool=2\n', 'POST /configs/draft/approve', 'fine'],
    ['pool=3\n', 'DELETE /configs/draft', 'too large'],
  ]) {
    const { draft } = await cluster.call(
      'POST /configs/drafts',
      {},
      { changes: [{ action: 'publish', ...key, content }] },
    );
    await cluster.call(decide, { id: draft.id, reason });
  }
  await ui.open(at('/configs', { namespace: key.namespace }));
  await ui.button('Decided drafts: 2').click();
  await expect(ui.row('admin', ui.panel('Decided drafts: 2'))).toHaveText([/discarded.*too large/, /approved.*fine/]);
  await expectAccessible(ui.page, 'decided');
  await ui.shoot('draft-decisions');
});

async function exported({ page }, button) {
  const [download] = await Promise.all([page.waitForEvent('download'), button.click()]);
  const path = await download.path();
  const names = readFileSync(path, 'latin1').match(/(?<=DEFAULT_GROUP\/)[a-z]+\.txt/g);
  return { path, names: [...new Set(names)] };
}

test('an export has what is ticked or listened to, and says so', async ({ ui, cluster, listen }) => {
  const namespace = 'exported';
  for (const dataId of ['a.txt', 'b.txt', 'c.txt']) await cluster.publish({ namespace, dataId, content: dataId });
  const button = ui.main.getByRole('button', { name: /^Export/ });
  await ui.open(at('/configs', { namespace }));
  await ui.field('Select b.txt').check();
  expect((await exported(ui, button)).names).toEqual(['b.txt']);
  await expect(ui.result).toContainText('in configs-exported.zip: 1, the selected ones.');
  await ui.shoot('export-ticked');

  await listen({ namespace, dataId: 'c.txt' }, 1);
  await ui.open(at('/configs', { namespace, address: '127.0.0.11' }));
  expect((await exported(ui, button)).names).toEqual(['c.txt']);
  await expect(ui.result).toContainText('1, those that 127.0.0.11 listens to.');
});

test('an import lists the attributes that it replaces', async ({ ui, cluster }) => {
  const key = { namespace: 'imported', dataId: 'a.txt', content: 'same' };
  await cluster.publish({ ...key, description: 'theirs', tags: 'edge' });
  await ui.open(at('/configs', { namespace: key.namespace }));
  const { path } = await exported(ui, ui.button('Export'));
  await cluster.publish({ ...key, description: 'ours', tags: 'core' });
  await ui.openDialog('Import');
  await ui.dialog.locator('[type=file]').setInputFiles(path);
  await ui.field('Overwrite configurations that exist and differ').check();
  await expect(ui.row('a.txt', ui.dialog)).toContainText(/Description: ours → theirs.*Tags: core → edge/);
  await ui.button('Diff', ui.dialog).click();
  await expect(ui.dialog.getByText('Description: ours → theirs')).toHaveCount(2);
  await ui.shoot('import-attributes');
});

test('a rollback over a later fix needs a tick', daily, async ({ ui, page, cluster }) => {
  const key = await openEditor({ ui, cluster }, 'back', 'a=1\n');
  await cluster.publish({ ...key, content: 'a=2\n' });
  await ui.openDialog('Roll back');
  await expect(ui.diff).toHaveText(['a=2', 'a=1']);
  await cluster.publish({ ...key, content: 'a=fixed\n' });
  await ui.field('Reason').fill('back');
  await page.keyboard.press('Enter');
  await expect(ui.diff).toHaveText(['a=fixed', 'a=1']);
  await page.keyboard.press('Enter');
  await ui.consent(goOn);
  expect(await contentOf(cluster, key)).toBe('a=fixed\n');
  await ui.confirm();
  expect(await contentOf(cluster, key)).toBe('a=1\n');
});
