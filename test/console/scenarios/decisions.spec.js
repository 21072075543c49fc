// What a dialog tells whoever decides on a change, and what may make the decision.
import { expect, test } from '../kit/fixtures.js';
import { at } from '../kit/pages.js';

test.use({ clusterOptions: { size: 1 } });

const contentOf = async (cluster, key) => (await cluster.call('GET /config', key)).content;

async function draft(cluster, key, content) {
  const changes = [{ action: 'publish', ...key, content }];
  return (await cluster.call('POST /configs/drafts', { reason: 'proposed' }, { changes })).draft;
}

/** Counts the submissions of forms, which a key causes before its press returns. */
async function countSubmissions(page) {
  await page.evaluate(() => {
    window.submissions = 0;
    addEventListener('submit', () => window.submissions++, { capture: true });
  });
  return () => page.evaluate(() => window.submissions);
}

test('Enter after an objection approves nothing, and the discard gets the objection', async ({ ui, page, cluster }) => {
  const key = { namespace: 'objection', dataId: 'pool.yaml' };
  await cluster.publish({ ...key, content: 'size: 5\n' });
  const { id } = await draft(cluster, key, 'size: 5000\n');
  await ui.open(at('/configs', { namespace: key.namespace, draft: id }));
  await expect(ui.submitButton).toBeEnabled();
  const submissions = await countSubmissions(page);
  await page.keyboard.type('No: far too large');
  await page.keyboard.press('Enter');
  expect(await submissions()).toBe(0);

  await ui.button('Discard draft').focus();
  await page.keyboard.down('Enter');
  await expect(ui.field('Reason')).toHaveValue('No: far too large');
  await expect(ui.dialog.getByRole('heading')).toContainText(`Discard draft ${id}`);
  await expect(ui.field('Reason')).toBeFocused();
  await page.keyboard.down('Enter');
  await page.keyboard.up('Enter');
  expect(await submissions(), 'a key that is held down').toBe(0);
  const request = page.waitForRequest((request) => request.method() === 'DELETE');
  await page.keyboard.press('Enter');
  expect(new URL((await request).url()).searchParams.get('reason')).toBe('No: far too large');
  await expect(ui.result).toContainText('Discard draft: done');
  expect(await contentOf(cluster, key)).toBe('size: 5\n');
});

test('Enter publishes only from the reason, and not for an input method or over a conflict', async ({
  ui,
  page,
  cluster,
}) => {
  const key = { namespace: 'enter', dataId: 'pool.yaml' };
  await cluster.publish({ ...key, content: 'size: 1\n' });
  await ui.open(at('/config', key));
  const submissions = await countSubmissions(page);
  // The press is counted and goes no further, so that every way to submit is tried.
  await page.evaluate(() => {
    const swallow = (event) => {
      event.preventDefault();
      event.stopPropagation();
    };
    addEventListener('submit', swallow, { capture: true });
  });
  const submitted = [];
  const pressEnter = async (where, field) => {
    await expect(ui.submitButton).toBeEnabled();
    const before = await submissions();
    await field.press('Enter');
    if ((await submissions()) > before) submitted.push(where);
  };
  const reason = ui.field('Reason');

  await ui.append('size', '0');
  await ui.openDialog('Review and publish');
  await reason.fill('larger');
  await pressEnter('check box', ui.field('Save as a draft instead of publishing'));
  await reason.focus();
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Input.imeSetComposition', { text: 'buxing', selectionStart: 6, selectionEnd: 6 });
  await pressEnter('composition', reason);
  await devtools.send('Input.insertText', { text: '不行' });
  await pressEnter('reason', reason);
  await ui.field('Publish to').selectOption('addresses');
  await ui.field('IP addresses').fill('127.0.0.99');
  await expect(ui.plan).toContainText('This rule reaches no listener');
  await pressEnter('addresses', ui.field('IP addresses'));
  await ui.cancel();

  await cluster.publish({ ...key, content: 'size: 2\n' });
  await ui.openDialog('Review and publish');
  await expect(ui.button('Merge', ui.dialog)).toBeVisible();
  await ui.consent('I have seen the other change. Go on with mine.');
  await reason.fill('theirs is right');
  await pressEnter('conflict', reason);
  expect(submitted).toEqual(['reason']);
});

test('a dialog counts the changed lines that are masked, and reveals no others', async ({ ui, page, cluster }) => {
  const key = { namespace: 'masks', dataId: 'db.yaml' };
  const text = (secret) => `password: hunter2\nsecret: ${secret}\n`;
  await cluster.publish({ ...key, content: text('first-one') });
  await cluster.publish({ ...key, content: text('second-one') });
  await draft(cluster, key, `${text('third-one')}pwd: added-one\n`);
  await ui.open(at('/config', key));
  await ui.append('secret', 'x');
  for (const [button, count] of [
    ['Review', 3],
    ['Review and publish', 2],
    ['Roll back', 2],
  ]) {
    await ui.openDialog(button);
    await expect.soft(ui.dialog).toContainText(`Changed lines that are masked in the diff above: ${count}.`);
    await ui.shoot(`masked-${button.replaceAll(' ', '-')}`);
    await ui.button('Show secrets', ui.dialog).click();
    await expect(ui.diff.first()).toContainText('second-one');
    await expect(ui.dialog).not.toContainText('hunter2');
    await expect(ui.dialog).not.toContainText('Changed lines that are masked');
    await page.keyboard.press('Escape');
  }
});

test('warnings are shown once and only stops are asked about, also those of a newer node', async ({
  ui,
  page,
  cluster,
}) => {
  const key = { namespace: 'warnings', dataId: 'pool.yaml' };
  await cluster.publish({ ...key, content: 'size: 1\n' });
  await cluster.publish({ ...key, content: 'size: 2\n', gray: { name: 'beta', rule: '10.0.0.1' } });
  const codes = ['leftover-beta', 'absent-address', 'refused-client', 'not-invented-yet'];
  await page.route('**/configs/plan', async (route) => {
    const json = await (await route.fetch()).json();
    json.steps[0].warnings = codes.map((code) => ({ code, message: `message of ${code}` }));
    json.strictStops = [...codes, 'newer-doubt'].map((name) => ({ name, message: `message of ${name}` }));
    json.stops = [{ name: 'newer-stop', message: '<b>harm</b>' }];
    await route.fulfill({ json });
  });
  await ui.open(at('/config', key));
  await ui.append('size', '0');
  await ui.openDialog('Review and publish');
  for (const code of [...codes.slice(1), 'newer-doubt'])
    await expect(ui.plan.getByText(`message of ${code}`)).toHaveCount(1);
  await expect(ui.plan).toContainText('Gray content beta (Addresses 10.0.0.1) stays.');
  await expect(ui.plan).not.toContainText('leftover-beta');
  await expect(ui.stop('newer-stop')).toContainText('<b>harm</b>');
  await ui.consent('Go on despite the warning');
  await expect(ui.submitButton).toBeEnabled();

  await page.evaluate(() => localStorage.setItem('rollcall-language', 'zh-CN'));
  page.once('dialog', (question) => question.accept());
  await page.reload();
  await ui.openDialog('对比并发布');
  await expect(ui.dialog).toContainText('有的未在监听。 message of absent-address');
  await expect(ui.dialog).toContainText('将收不到此变更。 message of refused-client');
  await expect(ui.dialog).toContainText('message of not-invented-yet');
  await page.unrouteAll({ behavior: 'wait' });
});

test('drafts take one line, whose list follows the namespace and the search', async ({ ui, page, cluster }) => {
  for (let i = 1; i <= 12; i++) {
    await cluster.publish({ namespace: 'many', dataId: `app-${i}.yaml`, content: 'size: 1\n' });
    await draft(cluster, { namespace: 'many', dataId: `app-${i}.yaml` }, 'size: 2\n');
  }
  await draft(cluster, { namespace: 'few', dataId: 'app-7.yaml' }, 'size: 2\n');
  const { total } = await cluster.call('GET /configs/drafts');
  const rows = ui.row('proposed', ui.panel('Drafts that wait for an approval'));

  await ui.open('/configs?namespace=many&q=APP-7');
  await expect(ui.main.locator('.notice[data-tone=warn]')).toContainText('12 drafts wait');
  await expect(ui.link('app-7.yaml')).toBeInViewport();
  await expect(rows).toHaveCount(0);
  await expect(page.getByRole('navigation').getByLabel(`Waiting drafts: ${total}`)).toBeVisible();
  await ui.shoot('drafts-line');
  await ui.button('12 drafts wait').click();
  await expect(rows).toHaveText([/app-7\.yaml/]);
  await ui.shoot('drafts-found');
  await ui.field('Data ID, group, app or tag').fill('app-1*');
  await expect(rows).toHaveCount(4);

  await ui.menu('Overview').click();
  await expect(ui.main).toContainText(`${total} drafts wait`);
  await ui.shoot('drafts-overview');
  await ui.link('few (1)').click();
  await expect(rows).toHaveText([/app-7\.yaml/]);
});
