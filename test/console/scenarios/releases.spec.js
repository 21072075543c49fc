// A change from its draft through a gray release to all clients.
import { expectAccessible } from '../kit/axe.js';
import { daily, expect, test } from '../kit/fixtures.js';
import { at, phone } from '../kit/pages.js';

test.use({ clusterOptions: { size: 1 } });

const en = {
  locale: 'en-US',
  login: ['User', 'Password', 'Log in'],
  reason: 'Reason',
  propose: 'Review and draft',
  review: 'Review',
  discard: 'Discard draft',
  drafts: 'Drafts that wait for an approval',
  resume: 'Back into the editor',
  merge: 'Merge',
  useMerged: 'Use the merged text',
  stale: 'This draft is stale',
  forbidden: 'You may not approve',
  fromStale: 'Your text does not include that change.',
  audience: 'Publish to',
  addresses: 'IP addresses',
  strip: 'Gray release beta',
  rollout: 'Rollout',
  holders: (n) => `Listeners that have the gray text: ${n}.`,
  well: 'No canary is lost.',
  lost: '127.0.0.11 does not listen any more.',
  end: 'End',
  ended: 'orders.yaml: Gray release beta ended',
  widen: 'Widen',
  joins: 'These addresses join the gray release: 127.0.0.13.',
  promote: 'Promote',
  rollBack: 'Roll back',
  republish: 'Republish as gray',
  undoes: (n, to) => `revision ${n}, which was itself a rollback, to revision ${to}`,
  undo: 'Undo the earlier rollback',
  lacks: 'which this gray content lacks',
  lacksRepeated: 'the gray content does not have that change',
  silent: 'These nodes do not respond, so their listeners are missing: n2.',
  refused: 'clients at 127.0.0.1 are refused for their credentials or permissions, and keep the text that they have',
};
const zh = {
  locale: 'zh-CN',
  login: ['用户', '密码', '登录'],
  reason: '原因',
  propose: '对比并存为草稿',
  review: '审阅',
  discard: '废弃草稿',
  drafts: '待审批的草稿',
  resume: '放回编辑器',
  merge: '合并',
  useMerged: '使用合并后的文本',
  stale: '此草稿已过时',
  forbidden: '您无权批准',
  fromStale: '您的内容来自已过时的草稿',
  audience: '发布范围',
  addresses: 'IP 地址',
  strip: '灰度发布 beta',
  rollout: '推送进度',
  holders: (n) => `${n} 个监听者已获取该灰度内容。`,
  well: '没有失去灰度实例。',
  lost: '127.0.0.11 已不再监听。',
  end: '停止灰度',
  ended: 'orders.yaml: 灰度发布 beta 已结束',
  widen: '扩大灰度',
  joins: '以下地址将加入灰度：127.0.0.13。',
  promote: '全量发布',
  rollBack: '回滚',
  republish: '重新灰度发布',
  undoes: (n, to) => `版本 ${n} 本身就是一次回滚（回滚到版本 ${to}）。`,
  undo: '确认撤销之前的回滚',
  lacks: '此灰度内容不包含该修改',
  lacksRepeated: '此灰度内容缺少正式内容之后的修改。',
  silent: '以下节点无响应，缺少其监听者：n2。',
  refused: '以下客户端因凭据或权限被拒绝，仍在使用原有内容：127.0.0.1',
};

/** Opens the page of a configuration in a browser of its own, as a new account with a permission for its namespace. */
async function visit({ browser, watch, cluster }, key, action, words) {
  const account = await cluster.createUser(`${action}-${key.namespace}`, `${key.namespace}:*:config/*`, action);
  const person = watch(await browser.newPage({ locale: words.locale }));
  await person.page.goto(`${cluster.nodes[0].url}/ui${at('/config', key)}`);
  await person.field(words.login[0]).fill(account.user);
  await person.field(words.login[1]).fill(account.password);
  await person.button(words.login[2]).click();
  return person;
}

async function submit(person, words, reason) {
  await person.field(words.reason, person.dialog).fill(reason);
  await expect(person.dialog.locator('[aria-busy=true], .mantine-Loader-root')).toHaveCount(0);
  await person.submitButton.click();
  await expect(person.dialog).toHaveText([]);
}

async function append(person, line, text) {
  await person.page.locator('.cm-line', { hasText: line }).click();
  await person.page.keyboard.press('End');
  await person.page.keyboard.type(text);
}

for (const words of [en, zh])
  test(
    `two people take a change to all clients in ${words.locale}`,
    daily,
    async ({ browser, watch, cluster, listen }) => {
      const key = { namespace: words.locale, dataId: 'orders.yaml' };
      const text = (size, queue = 1) => `size: ${size}\nqueue: ${queue}\npassword: hunter2\n`;
      await cluster.publish({ ...key, content: text(5) });
      const held = await listen(key, 4);
      const ann = await visit({ browser, watch, cluster }, key, 'rd', words);
      const bo = await visit({ browser, watch, cluster }, key, 'rda', words);
      const shoot = (person, name) => person.shoot(`story-${words.locale}-${name}`);
      const review = (person, reason) =>
        person.openDialog(words.review, person.row(reason, person.panel(words.drafts)));
      const approve = async (reason) => {
        await review(bo, reason);
        await submit(bo, words, 'fine');
      };
      const share = async (address, reason) => {
        await ann.openDialog(words.propose);
        await ann.field(words.audience).selectOption('addresses');
        await ann.field(words.addresses).fill(address);
        await submit(ann, words, reason);
        await approve(reason);
      };
      const strip = ann.panel(words.strip);

      await append(ann, 'size', '000');
      await ann.openDialog(words.propose);
      await submit(ann, words, 'much larger');
      await review(bo, 'much larger');
      await bo.field(words.reason).fill('5000 is far too large');
      await expect(bo.submitButton).toBeEnabled();
      await bo.page.keyboard.press('Enter');
      await shoot(bo, '01-objection');
      await bo.button(words.discard).click();
      await expect(bo.field(words.reason)).toHaveValue('5000 is far too large');
      await shoot(bo, '02-discard');
      await bo.submitButton.click();
      await expect(ann.panel(words.drafts)).toHaveCount(0);

      await ann.button(words.resume).click();
      await append(ann, 'size', '');
      for (const key of ['Backspace', 'Backspace']) await ann.page.keyboard.press(key);
      await ann.openDialog(words.propose);
      await submit(ann, words, 'a little larger');
      await cluster.publish({ ...key, content: text(5, 2) });
      await review(ann, 'a little larger');
      await expect(ann.dialog).toContainText(words.stale);
      await shoot(ann, '03-stale');
      await ann.button(words.resume, ann.dialog).click();
      await shoot(ann, '04-resumed');
      await ann.openDialog(words.merge);
      await ann.button(words.useMerged).click();
      await ann.openDialog(words.propose);
      await expect(ann.diff).toHaveText(['size: 5', 'size: 50']);
      await shoot(ann, '05-redraft');
      await submit(ann, words, 'with the new queue');
      await approve('with the new queue');
      await expect.poll(held).toEqual(Array(4).fill(text(50, 2)));
      await expect(ann.panel(words.drafts)).toHaveCount(0);

      await append(ann, 'size: 50', '0');
      await share('127.0.0.11', 'one canary');
      await expect(strip).toContainText(words.holders(1));
      await expect(strip).toContainText(words.well);
      await shoot(ann, '06-shared');
      held.close(0);
      await expect(strip.getByRole('alert')).toContainText(words.lost);
      await ann.shoot(`story-${words.locale}-07-lost`, { fullPage: true });
      await expectAccessible(ann.page, 'lost canary');
      await ann.openDialog(words.end);
      await submit(ann, words, 'the canary died');
      await approve('the canary died');
      await expect(bo.result.last()).toContainText(words.ended);
      await shoot(bo, '08-ended');
      await expect(strip).toHaveCount(0);

      await append(ann, 'size: 50', '1');
      await share('127.0.0.12', 'another canary');
      await expect(strip).toContainText(words.well);
      await ann.openDialog(words.widen);
      await shoot(ann, '09-widen-opened');
      await ann.dialog.getByText('127.0.0.13 shop-3').click();
      await expect(ann.dialog).toContainText(words.joins);
      await expect(ann.diff).toHaveText(['size: 50', 'size: 501']);
      await shoot(ann, '10-widen');
      await submit(ann, words, 'one more');
      await review(bo, 'one more');
      await expect(bo.dialog).toContainText(words.joins);
      await shoot(bo, '11-widen-review');
      await submit(bo, words, 'fine');
      await expect(strip).toContainText(words.holders(2));

      await ann.openDialog(words.promote);
      await submit(ann, words, 'for all');
      await review(bo, 'for all');
      await shoot(bo, '12-promote-review');
      await submit(bo, words, 'fine');
      await expect.poll(() => held().slice(1)).toEqual(Array(3).fill(text(501, 2)));
      await expect(bo.panel(words.strip)).toHaveCount(0);
      await shoot(bo, '13-promoted');
      await Promise.all([ann.page.close(), bo.page.close()]);
    },
  );

async function startRelease({ cluster, listen }, namespace) {
  const key = { namespace, dataId: 'orders.yaml' };
  await cluster.publish({ ...key, content: 'size: 1\n' });
  const held = await listen(key, 3);
  await cluster.publish({ ...key, content: 'size: 2\n', gray: { name: 'beta', rule: '127.0.0.11' } });
  return { key, held };
}

test('a reader sees a dead canary in red, and is told if nothing is known', async ({
  browser,
  watch,
  cluster,
  listen,
}) => {
  const { key, held } = await startRelease({ cluster, listen }, 'watched');
  const reader = await visit({ browser, watch, cluster }, key, 'r', en);
  const rollout = reader.panel('Rollout');
  await expect(rollout).toContainText('3 of 3 current1 on gray content beta');
  held.close(0);
  await expect(rollout.getByRole('alert')).toContainText(en.lost);
  await expect(rollout.locator('.status[data-tone=bad]')).toHaveText('0 on gray content beta');
  await expect(reader.panel(en.strip).getByRole('alert')).toContainText(en.lost);
  await expect(reader.panel(en.strip).getByRole('button')).toHaveCount(0);

  await reader.page.route('**/configs/plan', (route) => route.abort());
  await reader.page.reload();
  for (const panel of [rollout, reader.panel(en.strip)])
    await expect(panel.locator('.notice[data-tone=warn]')).toContainText('The canaries could not be checked.');
  await reader.page.close();
});

test('a release is widened from the top of its page, but never with a text that has been replaced', async ({
  ui,
  page,
  cluster,
  listen,
}) => {
  const { key, held } = await startRelease({ cluster, listen }, 'widened');
  await cluster.publish({ ...key, content: 'size: [', force: true, gray: { name: 'east', rule: 'zone=east' } });
  await ui.open(at('/config', key));
  await expect(ui.main.getByRole('heading', { level: 2 }).first()).toHaveText(en.strip);
  await expect(ui.panel('Gray release east')).toContainText('No listener has the gray text');
  await page.setViewportSize(phone);
  await ui.shoot('strips-phone');
  await page.setViewportSize({ width: 1366, height: 860 });
  await ui.openDialog('Widen', ui.panel(en.strip));
  await expect(ui.submitButton).toBeDisabled();
  await ui.field('IP addresses').fill('127.0.0.11, 127.0.0.13');
  await expect(ui.plan).toContainText(en.joins);
  await expect(ui.diff).toHaveText(['size: 1', 'size: 2']);
  await ui.confirm();
  await expect.poll(held).toEqual(['size: 2\n', 'size: 1\n', 'size: 2\n']);
  await expect(ui.panel(en.strip)).toContainText(en.holders(2));

  await ui.openDialog('Widen', ui.panel(en.strip));
  await cluster.publish({ ...key, content: 'size: 3\n', gray: { name: 'beta', rule: '127.0.0.11' } });
  await ui.field('IP addresses').fill('127.0.0.11, 127.0.0.12');
  await expect(ui.dialog.getByRole('alert')).toBeVisible();
  await expect(ui.submitButton).toBeDisabled();
  await ui.shoot('widen-replaced');
});

test('the end of a release names its gray content', async ({ ui, cluster, listen }) => {
  const { key } = await startRelease({ cluster, listen }, 'ended');
  await ui.open(at('/config', key));
  await ui.change('End');
  await expect(ui.result).toContainText(en.ended);
});

test('an own draft goes back into the editor, and a stale one overwrites nothing unseen', async ({
  browser,
  watch,
  cluster,
}) => {
  const key = { namespace: 'resumed', dataId: 'orders.yaml' };
  await cluster.publish({ ...key, content: 'size: 1\nqueue: 1\n' });
  const ann = await visit({ browser, watch, cluster }, key, 'rd', en);
  await append(ann, 'size', '0');
  await ann.field('Application').fill('shop');
  await ann.change(en.propose);
  await ann.button('Forget').click();
  await cluster.publish({ ...key, content: 'size: 1\nqueue: 2\n' });
  await ann.openDialog('Review');
  await expect.soft(ann.dialog).toContainText(en.stale);
  await expect.soft(ann.dialog).not.toContainText(en.forbidden);
  await ann.button(en.resume).click();
  await expect(ann.field('Application')).toHaveValue('shop');
  await ann.openDialog(en.propose);
  await expect(ann.dialog).toContainText(en.fromStale);
  await expect(ann.diff).toHaveText(['size: 1', 'queue: 2', 'size: 10', 'queue: 1']);

  // A ready draft for a share, opened from the list of configurations, stays one for that share.
  await ann.field('Publish to').selectOption('addresses');
  await ann.field('IP addresses').fill('127.0.0.99');
  await expect(ann.plan).toContainText('This rule reaches no listener');
  await ann.consent('I have seen the other change. Go on with mine.');
  await ann.confirm({ Reason: 'a share' });
  await ann.result.getByRole('link').click();
  await expect(ann.dialog).toContainText('This is your own draft');
  await ann.button(en.resume).click();
  await ann.openDialog(en.propose);
  await expect(ann.field('IP addresses')).toHaveValue('127.0.0.99');
  await expect(ann.diff).toHaveText(['size: 1', 'queue: 2', 'size: 10', 'queue: 1']);
  await expect(ann.button('Merge')).toHaveCount(0);
  await ann.page.keyboard.press('Escape');
  await ann.shoot('resumed-share');
  await ann.page.close();
});

async function propose(cluster, change) {
  await cluster.call('POST /configs/drafts', { reason: 'proposed' }, { changes: [change] });
}

/** Changes the node's responses to the requests of a page. */
const alter = (page, url, edit) =>
  page.route(url, async (route) => {
    const json = await (await route.fetch()).json();
    edit(json);
    await route.fulfill({ json });
  });

for (const [words, details] of [
  [en, {}],
  [zh, daily],
]) {
  const { locale } = words;

  test(`only a formal text is rolled back in ${locale}`, details, async ({ browser, watch, cluster, listen }) => {
    const { key, held } = await startRelease({ cluster, listen }, `promoted-${locale}`);
    await cluster.publish({ ...key, action: 'promote', gray: { name: 'beta' } });
    const ann = await visit({ browser, watch, cluster }, key, 'rw', words);
    await expect(ann.button(words.rollBack)).toHaveCount(1);
    await ann.shoot(`history-${locale}`, { fullPage: true });
    await ann.openDialog(words.rollBack);
    await submit(ann, words, 'a bad text');
    await expect.poll(held).toEqual(Array(3).fill('size: 1\n'));

    const history = await cluster.call('GET /config/history', key);
    const { revision } = history.items.find(({ gray, deleted }) => gray && !deleted);
    await propose(cluster, { action: 'rollback', ...key, revision });
    await expect(ann.panel(words.drafts)).toContainText(`${words.republish} orders.yaml (beta)`);
    await ann.openDialog(words.republish);
    await expect(ann.dialog.getByRole('heading')).toContainText(`${words.republish} orders.yaml (beta)`);
    await submit(ann, words, 'once more');
    await expect(ann.result.last()).toContainText(words.republish);
    await ann.page.close();
  });

  test(`a second rollback asks first in ${locale}`, details, async ({ browser, watch, cluster }) => {
    const key = { namespace: `twice-${locale}`, dataId: 'orders.yaml' };
    const good = await cluster.publish({ ...key, content: 'size: 1\n' });
    const bad = await cluster.publish({ ...key, content: 'size: 2\n' });
    const back = await cluster.publish({ ...key, action: 'rollback', revision: good });
    await propose(cluster, { action: 'rollback', ...key, revision: bad });
    const ann = await visit({ browser, watch, cluster }, key, 'rw', words);
    const expectQuestion = async () => {
      await expect(ann.dialog).toContainText(words.undoes(back, good));
      await expect(ann.diff).toHaveText(['size: 1', 'size: 2']);
      await ann.consent(words.undo);
      await expect(ann.submitButton).toBeEnabled();
    };
    await ann.button(words.rollBack).first().click();
    await expectQuestion();
    await ann.shoot(`second-rollback-${locale}`);
    await ann.page.keyboard.press('Escape');
    await ann.openDialog(words.review);
    await expectQuestion();
    await submit(ann, words, 'it was good after all');
    await ann.page.close();
  });

  test(`a release that lacks a change is amber in ${locale}`, details, async ({ browser, watch, cluster, listen }) => {
    const { key } = await startRelease({ cluster, listen }, `leftover-${locale}`);
    const later = await cluster.publish({ ...key, content: 'size: 1\nqueue: 2\n' });
    const reader = await visit({ browser, watch, cluster }, key, 'r', words);
    const warning = reader.panel(words.strip).locator('.notice[data-tone=warn]');
    await expect(warning).toContainText(new RegExp(` ${later}\\b.*${words.lacks}`));
    await expect(reader.green).toHaveCount(0);
    await reader.shoot(`leftover-${locale}`);
    await cluster.publish({ ...key, content: 'size: 1\nqueue: 2\n', description: 'the same text' });
    await reader.page.reload();
    await expect(warning).toContainText(words.lacksRepeated);
    await reader.page.close();
  });

  test(`a silent node makes a release amber in ${locale}`, details, async ({ browser, watch, cluster, listen }) => {
    const { key } = await startRelease({ cluster, listen }, `silent-${locale}`);
    const reader = await visit({ browser, watch, cluster }, key, 'r', words);
    await expect(reader.green).toHaveText(words.well);
    await alter(reader.page, '**/configs/plan', (plan) => {
      plan.unanswered = ['n2'];
      plan.strictStops = [{ name: 'absent-member', message: 'n2 does not respond' }];
    });
    await reader.page.reload();
    await expect(reader.panel(words.strip).locator('.notice[data-tone=warn]')).toContainText(words.silent);
    await expect(reader.green).toHaveCount(0);
    await reader.page.unrouteAll({ behavior: 'wait' });
    await reader.page.close();
  });

  test(`a rollout names refused clients in ${locale}`, details, async ({ browser, watch, cluster, listen }) => {
    const key = { namespace: `refused-${locale}`, dataId: 'orders.yaml' };
    await cluster.publish({ ...key, content: 'size: 1\n' });
    await listen(key, 2);
    const reader = await visit({ browser, watch, cluster }, key, 'r', words);
    const rollout = reader.panel(words.rollout);
    await expect(rollout.getByRole('progressbar')).toHaveAttribute('style', /--good/);
    await alter(reader.page, '**/config/rollout?*', (answer) => (answer.verdict.done = false));
    await expect(rollout.getByRole('progressbar')).toHaveAttribute('style', /--warn/);
    await reader.page.unrouteAll({ behavior: 'wait' });
    await expect(rollout.getByRole('progressbar')).toHaveAttribute('style', /--good/);
    const anonymous = await fetch(`${cluster.nodes[0].url}/nacos/v1/cs/configs/listener`, {
      method: 'POST',
      headers: { 'Long-Pulling-Timeout': '30000' },
      body: new URLSearchParams({ 'Listening-Configs': `orders.yaml\x02DEFAULT_GROUP\x02\x02${key.namespace}\x01` }),
    });
    expect(anonymous.status).toBe(403);
    await expect(rollout.locator('.notice[data-tone=warn]')).toHaveText(words.refused);
    await expect(rollout.getByRole('progressbar')).toHaveAttribute('style', /--warn/);
    await reader.shoot(`refused-${locale}`, { fullPage: true });
    await reader.page.close();
  });
}

test('the text of a gray draft keeps its audience', async ({ browser, watch, cluster, listen }) => {
  const key = { namespace: 'audience', dataId: 'orders.yaml' };
  await cluster.publish({ ...key, content: 'size: 1\n' });
  await listen(key, 2);
  const ann = await visit({ browser, watch, cluster }, key, 'rd', en);
  await append(ann, 'size', '0');
  await ann.openDialog(en.propose);
  await ann.field(en.audience).selectOption('addresses');
  await ann.button('One listener').click();
  await expect(ann.field(en.addresses)).not.toHaveValue('');
  const chosen = await ann.field(en.addresses).inputValue();
  await ann.confirm();
  await ann.openDialog(en.review);
  await ann.change(en.discard);
  await ann.button(en.resume).click();
  await append(ann, 'size', '');
  await ann.page.keyboard.press('Backspace'); // for a moment it is the published text
  await expect(ann.button('Discard')).toBeVisible();
  await ann.page.keyboard.type('5');
  await ann.openDialog(en.propose);
  await expect(ann.field(en.audience)).toHaveValue('addresses');
  await expect(ann.field(en.addresses)).toHaveValue(chosen);

  await ann.field(en.audience).selectOption('');
  await ann.confirm();
  await ann.button(en.resume).click();
  await ann.openDialog(en.propose);
  await expect(ann.field(en.audience)).toHaveValue('');
  await ann.page.close();
});

test('a double click opens a dialog and does nothing more', async ({ ui, page, cluster, listen }) => {
  const { key } = await startRelease({ cluster, listen }, 'doubled');
  await propose(cluster, { action: 'publish', ...key, content: 'size: 3\n' });
  await ui.open(at('/config', key));
  const doubleClick = async (button, title) => {
    const opened = ui.dialog.getByRole('heading', { name: title });
    await ui.button(button).click();
    await expect(opened).toBeVisible();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    await expect(opened).toBeVisible();
    await expect(ui.dialog.and(page.locator(':focus-within'))).toBeVisible();
  };
  for (const button of ['Promote', 'End', 'Delete', 'Clone']) {
    await doubleClick(button, button);
    await page.mouse.click(5, 5);
    await expect(ui.dialog).toHaveCount(0);
  }
  await doubleClick(en.review, 'Draft');
  await expect(ui.diff).toHaveText(['size: 1', 'size: 3']);
  await ui.field(en.reason).fill('too large');
  await doubleClick(en.discard, en.discard);
  await expect(ui.field(en.reason)).toHaveValue('too large');
});

test('the review of an end compares with the formal text', async ({ ui, cluster, listen }) => {
  const { key } = await startRelease({ cluster, listen }, 'returning');
  await propose(cluster, { action: 'delete', ...key, gray: { name: 'beta' } });
  await ui.open(at('/config', key));
  await ui.openDialog(en.review);
  await expect(ui.diff).toHaveText(['size: 2', 'size: 1']);
  await ui.shoot('end-review');
});

test('a release by tag or labels says that it misses a canary that has gone', async ({ ui, page, cluster }) => {
  const key = { namespace: 'unlisted', dataId: 'orders.yaml' };
  const rules = { tag_blue: 'blue', east: 'zone=east' };
  await cluster.publish({ ...key, content: 'size: 1\n' });
  for (const [name, rule] of Object.entries(rules))
    await cluster.publish({ ...key, content: 'size: 2\n', gray: { name, rule } });
  await alter(page, '**/configs/plan', (plan) => (plan.stops = []));
  await ui.open(at('/config', key));
  for (const name of Object.keys(rules))
    await expect(ui.panel(`Gray release ${name}`).locator('.notice[data-tone=plain]')).toHaveText(
      'This rule lists no addresses, so a canary that has gone is not noticed.',
    );
  await page.unrouteAll({ behavior: 'wait' });
});

test('a new gray text with a new rule names who joins and who leaves', async ({ ui, cluster, listen }) => {
  const { key } = await startRelease({ cluster, listen }, 'moved');
  await ui.open(at('/config', { ...key, gray: 'beta' }));
  await ui.append('size', '0');
  await ui.openDialog('Review and publish');
  await ui.field(en.addresses).fill('127.0.0.13');
  await expect(ui.plan).toContainText(en.joins);
  await expect(ui.plan).toContainText('These addresses leave it: 127.0.0.11.');
  await expect(ui.diff).toHaveText(['size: 2', 'size: 20']);
});

test('hosts that report the same address are offered by their connections', async ({ ui, page, cluster, listen }) => {
  const { key } = await startRelease({ cluster, listen }, 'bridged');
  await alter(page, '**/config/rollout?*', ({ listeners }) => {
    for (const listener of listeners) Object.assign(listener, { address: '172.17.0.1', via: listener.address });
  });
  await ui.open(at('/config', key));
  await ui.openDialog(en.widen);
  const offered = ui.dialog.getByRole('group', { name: 'Listeners' }).locator('label');
  await expect(offered).toHaveText(['127.0.0.11 shop-1', '127.0.0.12 shop-2', '127.0.0.13 shop-3']);
  await page.unrouteAll({ behavior: 'wait' });
});
