import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expectAccessible } from '../kit/axe.js';
import { freeAddresses } from '../kit/cluster.js';
import { daily, expect, test as base, withCluster } from '../kit/fixtures.js';

/** The data of the events that the webhook has delivered. */
const announced = [];

const test = base.extend({
  cluster: [
    // eslint-disable-next-line no-empty-pattern -- Playwright reads the dependencies of a fixture from this pattern
    async ({}, use, { project }) => {
      const receiver = createServer(async (request, response) => {
        announced.push((await json(request)).data);
        response.end();
      });
      await once(receiver.listen(0, '127.0.0.1'), 'listening');
      const file = (name, text) => {
        mkdirSync(project.outputDir, { recursive: true });
        writeFileSync(join(project.outputDir, name), text, { mode: 0o600 });
        return join(project.outputDir, name);
      };
      const webhook = {
        name: 'reviewers',
        events: ['config.drafted'],
        'url-file': file('url', `http://127.0.0.1:${receiver.address().port}/`),
        'secret-file': file('key', `whsec_${randomBytes(32).toString('base64')}`),
      };
      const config = file('settings.yaml', JSON.stringify({ webhooks: [webhook] }));
      const [address] = await freeAddresses(1);
      const flags = { config, 'http-addr': address, 'external-url': `http://${address}` };
      await withCluster({ size: 1, auth: true, flags }, use).finally(() => receiver.close());
    },
    { scope: 'worker' },
  ],

  // Opens a link in a browser of its own, and logs in there.
  visit: ({ browser, watch }, use) =>
    use(async (url, account, words) => {
      const person = watch(await browser.newPage({ locale: words.locale }));
      await person.page.goto(url);
      await logIn(person, account, words);
      return person;
    }),
});

const en = {
  locale: 'en-US',
  login: ['User', 'Password', 'Log in'],
  reason: 'Reason',
  propose: 'Review and draft',
  save: 'Save draft',
  nothing: 'A draft publishes nothing until it is approved.',
  list: 'Drafts that wait for an approval',
  waits: '1 draft waits',
  review: 'Review',
  own: 'This is your own draft, so another person must approve it.',
  reach: 'Listeners that get this change: 1 of 1.',
  gone: 'approved draft',
  stale: 'after this draft was made.',
  ended: 'Gray content beta was deleted after the draft was made.',
  rule: 'This replaces the present rule: Addresses 127.0.0.21',
  dataKey: 'The encrypted data key of db.yaml changes.',
  discard: 'Discard draft',
};
const zh = {
  locale: 'zh-CN',
  login: ['用户', '密码', '登录'],
  reason: '原因',
  propose: '对比并存为草稿',
  save: '保存草稿',
  nothing: '草稿在批准之前不会发布任何内容。',
  list: '待审批的草稿',
  waits: '1 个草稿待处理',
  review: '审阅',
  own: '这是您自己的草稿，必须由他人批准。',
  reach: '1 个监听者中有 1 个将收到此变更。',
  gone: '批准了草稿',
  stale: '此草稿保存之后，admin 发布了版本',
  ended: '灰度内容 beta 已被删除',
  rule: '将替换当前规则：IP 为 127.0.0.21',
  dataKey: 'db.yaml 的加密数据密钥将被更改',
  discard: '废弃草稿',
};

async function logIn(person, { user, password }, { login }) {
  await person.field(login[0]).fill(user);
  await person.field(login[1]).fill(password);
  await person.button(login[2]).click();
}

async function submit(person, words, reason) {
  await person.field(words.reason, person.dialog).fill(reason);
  await expect(person.dialog.locator('[aria-busy=true], .mantine-Loader-root')).toHaveCount(0);
  await person.submitButton.click();
  await expect(person.dialog).toHaveText([]);
}

const draftsIn = async (cluster, namespace) => (await cluster.call('GET /configs/drafts', { namespace })).items;

// In each run the two people speak different languages, so CI sees both.
for (const [mine, theirs, details] of [
  [en, zh, {}],
  [zh, en, daily],
])
  test(
    `a draft in ${mine.locale} is approved in ${theirs.locale} through the webhook's link`,
    details,
    async ({ visit, cluster, listen }) => {
      const namespace = `prod-${mine.locale}`;
      const key = { namespace, group: 'SHOP', dataId: 'db.yaml' };
      const text = (size) => `password: hunter2\nsize: ${size}\n`;
      await cluster.publish({ ...key, content: text(1) });
      const held = await listen(key, 1);
      const account = (name) => cluster.createUser(`${name}-${mine.locale}`, `${namespace}:*:config/*`, 'rda');
      const [author, approver] = await Promise.all([account('ann'), account('bo')]);

      const ann = await visit(`${cluster.nodes[0].url}/ui/config?${new URLSearchParams(key)}`, author, mine);
      await ann.page.locator('.cm-line', { hasText: 'size' }).click();
      await ann.page.keyboard.press('End');
      await ann.page.keyboard.type('0');
      await ann.openDialog(mine.propose);
      await expect(ann.diff).toHaveText(['size: 1', 'size: 10']);
      await expect(ann.dialog).toContainText(mine.nothing);
      await expect(ann.submitButton).toHaveText(mine.save);
      await ann.shoot(`draft-dialog-${mine.locale}`);
      await submit(ann, mine, 'larger pool');
      await ann.button(mine.review, ann.panel(mine.list)).click();
      await expect(ann.dialog).toContainText(mine.own);
      await expect(ann.submitButton).toBeDisabled();
      await ann.shoot(`draft-own-${mine.locale}`);
      await ann.page.close();
      expect((await cluster.call('GET /config', key)).content).toBe(text(1));

      const event = () => announced.find((data) => data.namespace === namespace);
      await expect.poll(event).toBeDefined();
      const bo = await visit(event().link, approver, theirs);
      await expect(bo.dialog).toContainText(author.user);
      await bo.page.context().clearCookies();
      await expect(bo.button(theirs.login[2])).toBeVisible();
      await logIn(bo, approver, theirs);
      await expect(bo.diff).toHaveText(['size: 1', 'size: 10']);
      await expect(bo.dialog).not.toContainText(theirs.dataKey);
      for (const fact of [author.user, 'larger pool', theirs.reach, 'password: ••••••'])
        await expect(bo.dialog).toContainText(fact);
      expect(await bo.page.content()).not.toContain('hunter2');
      await expectAccessible(bo.page, 'review');
      await bo.shoot(`draft-review-${theirs.locale}`);
      await submit(bo, theirs, 'fine');
      await expect.poll(held).toEqual([text(10)]);
      await expect(bo.row(`draft ${event().draft} by ${author.user}: larger pool`)).toContainText(approver.user);
      await bo.shoot(`draft-approved-${theirs.locale}`);

      const changes = [{ action: 'publish', ...key, content: text(20) }];
      await cluster.call('POST /configs/drafts', { reason: 'larger still' }, { changes });
      await cluster.publish({ ...key, content: text(15) });
      await bo.page.goto(event().link);
      await expect(bo.dialog).toContainText(theirs.gone);
      await bo.shoot(`draft-gone-${theirs.locale}`);
      await bo.dialog.getByRole('button').click();
      await expect(bo.page).not.toHaveURL(/draft=/);
      await bo.button(theirs.waits).click();
      await bo.shoot(`draft-list-${theirs.locale}`);
      await bo.button(theirs.review, bo.row('larger still')).click();
      await expect(bo.dialog).toContainText(theirs.stale);
      await expect(bo.diff).toHaveText(['size: 15', 'size: 20']);
      await expect(bo.submitButton).toBeDisabled();
      await bo.shoot(`draft-stale-${theirs.locale}`);
      await bo.button(theirs.discard).click();
      await submit(bo, theirs, 'outdated');
      expect(await draftsIn(cluster, namespace)).toEqual([]);
      await expect.poll(held).toEqual([text(15)]);

      const gray = (rule) => ({ ...key, content: text(30), gray: { name: 'beta', rule } });
      await cluster.publish(gray('127.0.0.21'));
      const widening = {
        changes: [{ action: 'publish', ...gray('127.0.0.21,127.0.0.22'), encryptedDataKey: 'other' }],
      };
      await cluster.call('POST /configs/drafts', { reason: 'wider' }, widening);
      await bo.button(theirs.review, bo.row('wider')).click();
      await expect(bo.dialog).toContainText(theirs.rule);
      await expect(bo.dialog).toContainText(theirs.dataKey);
      await bo.shoot(`draft-rule-${theirs.locale}`);
      await bo.page.keyboard.press('Escape');
      await cluster.call(
        'POST /configs/changes',
        {},
        { changes: [{ action: 'delete', ...key, gray: { name: 'beta' } }] },
      );
      await bo.button(theirs.review, bo.row('wider')).click();
      await expect(bo.dialog).toContainText(theirs.ended);
      await bo.shoot(`draft-gray-ended-${theirs.locale}`);
      await bo.page.close();
    },
  );

test(
  'a writer drafts a promotion, and its approval notices a canary that dies meanwhile',
  daily,
  async ({ ui, cluster, listen }) => {
    const key = { namespace: 'canaries', dataId: 'orders.yaml' };
    await cluster.publish({ ...key, content: 'size: 1\n' });
    const held = await listen(key, 2);
    await cluster.publish({ ...key, content: 'size: 2\n', gray: { name: 'beta', rule: '127.0.0.11' } });
    await expect.poll(async () => (await cluster.call('GET /config/rollout', key)).current).toBe(2);
    await ui.open(`/config?${new URLSearchParams(key)}`);
    await ui.openDialog('Promote');
    await expect(ui.plan).toContainText('Listeners that have the gray text: 1.');
    await ui.field('Save as a draft instead of publishing').check();
    await ui.shoot('draft-by-writer');
    await ui.confirm();
    await expect(ui.result).toContainText('Nothing is published.');

    await ui.button('Review').click();
    await expect(ui.plan).toContainText('Listeners that have the gray text: 1.');
    held.close(0);
    await expect.poll(async () => (await cluster.call('GET /config/rollout', key)).total).toBe(1);
    await ui.submit();
    await expect(ui.dialog).toContainText('The plan has a new stop');
    await ui.shoot('draft-lost-canary');
    expect(held()[1]).toBe('size: 1\n');
    await ui.consent('Go on although the canaries do not show that the text works');
    await ui.confirm();
    await expect.poll(() => held()[1]).toBe('size: 2\n');
  },
);

test(
  'who may write only some keys drafts a batch, and an approval whose response is lost is found',
  daily,
  async ({ ui, page, visit, cluster }) => {
    const namespace = 'batch';
    for (const dataId of ['a', 'b']) await cluster.publish({ namespace, dataId, content: `text of ${dataId}` });
    const account = await cluster.createUser('cy', `${namespace}:*:config/a`, 'rw');
    await ui.open('/access?tab=permissions');
    await ui.openDialog('Grant permission');
    await ui.field('Role', ui.dialog).selectOption('cy');
    await ui.field('Namespace', ui.dialog).selectOption(namespace);
    await ui.field('Kind', ui.dialog).selectOption('config');
    await ui.field('Allows', ui.dialog).selectOption('Read and draft');
    await ui.confirm();

    const cy = await visit(`${cluster.nodes[0].url}/ui/configs?namespace=${namespace}`, account, en);
    await cy.field('Select all').check();
    await cy.openDialog('Delete');
    await expect(cy.submitButton).toHaveText('Save draft');
    await cy.confirm();
    await cy.page.close();

    const [{ id }] = await draftsIn(cluster, namespace);
    await ui.open(`/configs?namespace=${namespace}&draft=${id}`);
    await expect(ui.diff).toHaveText([/^text of a/]);
    await ui.button('Diff', ui.row('DEFAULT_GROUP/b', ui.dialog)).click();
    await expect(ui.diff).toHaveText([/^text of b/]);
    await ui.shoot('draft-batch');
    await page.route('**/approve?*', (route) => route.abort(), { times: 1 });
    await ui.submit();
    await expect(ui.dialog).toContainText('It may have been stored');
    await page.route('**/approve?*', (route) => route.fetch().then(() => route.abort()));
    await ui.submit();
    await expect.poll(() => draftsIn(cluster, namespace)).toEqual([]);
    await ui.submitButton.click();
    await expect(ui.result).toContainText('the change was stored');
    await ui.open(`/configs?namespace=${namespace}&draft=${id}`);
    await expect(ui.dialog).toContainText(`admin approved draft ${id}.`);
    await ui.link('Changes of configurations').click();
    await expect(ui.row(`draft ${id} by cy`)).toHaveText([/2 changes in one write/]);
    await ui.menu('Audit log').click();
    await ui.row('2 × config.draft').getByRole('link', { name: 'and 1 more' }).click();
    await expect(ui.row(`Draft ${id} (config.draft)`)).toHaveCount(2);
    await page.goBack();
    await ui.row('2 × config.approve').getByRole('link', { name: 'and 1 more' }).click();
    await expect(ui.row(`draft ${id} by cy`).first()).toContainText('Approval of a draft');

    const key = { namespace, dataId: 'c' };
    const revision = await cluster.publish({ ...key, content: 'good' });
    await cluster.publish({ ...key, content: 'bad' });
    const { draft } = await cluster.call(
      'POST /configs/drafts',
      { reason: 'back' },
      { changes: [{ action: 'rollback', ...key, revision }] },
    );
    await cluster.call('POST /configs/draft/approve', { id: draft.id });
    await ui.button('Show all changes').click();
    await expect(ui.row(`Rolled back to ${revision}`)).toContainText('Approval of a draft');
    await ui.shoot('draft-audit');
  },
);

test(
  'a clone that is to be a draft is never published, and names what it leaves out',
  daily,
  async ({ visit, cluster }) => {
    for (const dataId of ['a.yaml', 'b', 'taken'])
      await cluster.publish({ namespace: 'from', dataId, content: 'size: 1' });
    await cluster.publish({ namespace: 'to', dataId: 'taken', content: 'size: 2' });
    await cluster.publish({ namespace: 'blind', group: 'SEEN', dataId: 'other', content: 'size: 2' });
    const account = await cluster.createUser('di', 'from:*:config/*', 'r');
    const permissions = { 'to:*:config/*': 'rw', 'blind:SEEN:config/*': 'r', 'blind:DEFAULT_GROUP:config/*': 'w' };
    for (const [resource, action] of Object.entries(permissions))
      await cluster.call('PUT /permission', { role: 'di', resource, action });

    const di = await visit(`${cluster.nodes[0].url}/ui/configs?namespace=from`, account, en);
    await di.field('Select all').check();
    await di.openDialog('Clone');
    const target = di.field('Namespace', di.dialog);
    const asDraft = di.field('Save as a draft instead of publishing');
    await target.selectOption('to');
    await asDraft.check();
    await target.selectOption('blind');
    await expect(di.dialog).toContainText('This change cannot be drafted');
    await expect(asDraft).toBeChecked();
    await expect(di.submitButton).toBeDisabled();
    await di.field('Reason', di.dialog).fill('by Enter');
    await di.page.keyboard.press('Enter');
    await di.shoot('draft-impossible');

    await target.selectOption('to');
    await expect(di.dialog).toContainText(en.nothing);
    await di.confirm();
    await expect(di.result).toContainText('Save draft: done, with exceptions');
    await expect(di.result).toContainText('DEFAULT_GROUP/taken: not overwritten');
    await di.shoot('draft-exceptions');
    expect((await cluster.call('GET /configs', { namespace: 'blind' })).items).toHaveLength(1);
    await di.result.getByRole('link').click();
    await expect(di.dialog).toContainText('no findings, but 1 not checked');
    await di.shoot('draft-clones');
    await di.page.close();
  },
);
