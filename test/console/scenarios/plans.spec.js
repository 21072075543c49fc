import { expect, test } from '../kit/fixtures.js';

test('the plan says who gets a change, warns of an idle rule or a wrong type, and stops at an undone change', async ({
  ui,
  page,
  cluster,
  listen,
}) => {
  const key = { namespace: 'live', group: 'SHOP', dataId: 'db.yaml' };
  const text = (password, size, more = '') => `db:\n  password: ${password}\n  size: ${size}\n${more}`;
  const first = await cluster.publish({ ...key, content: text('old-one', 1) });
  const held = await listen(key, 4);
  await ui.open(`/config?${new URLSearchParams(key)}`);

  await ui.append('size', '0');
  await ui.button('Review and publish').click();
  await expect(ui.dialog.getByRole('heading')).toHaveText('Publish db.yamllive / SHOP');
  await expect(ui.plan).toContainText(`Replaces revision ${first}, by admin`);
  await ui.field('Publish to').selectOption('addresses');
  await ui.field('IP addresses').fill('127.0.0.99');
  await expect(ui.plan).toContainText('Listeners that get this change: 0 of 4.');
  await ui.shoot('gray-reaches-nobody');
  await expect(ui.plan).toContainText('This rule reaches no listener');
  await ui.field('IP addresses').fill('127.0.0.11:8080，127.0.0.12');
  await expect(ui.plan).toContainText('Listeners that get this change: 2 of 4.');
  await ui.confirm();
  const gray = text('old-one', 10);
  await expect.poll(held).toEqual([gray, gray, text('old-one', 1), text('old-one', 1)]);

  await expect(ui.editor).toContainText('password: ••••••');
  await ui.append('password', '');
  for (let i = 0; i < 'old-one'.length; i++) await page.keyboard.press('Backspace');
  await page.keyboard.type('""');
  await page.keyboard.press('ArrowLeft');
  await page.keyboard.type('new-one');
  await expect(ui.editor).toContainText('password: "new-one"');
  await ui.button('Review and publish').click();
  await expect(ui.diff).toHaveText(Array(2).fill('  password: •••••• ‹secret differs›'));
  await expect(ui.plan).toContainText('Listeners that it keeps this change from: 2.');
  // The editor asks the node for new masks only once typing has paused.
  await expect(ui.editor.locator('.cm-line', { hasText: 'password' })).toHaveText('  password: ••••••');
  expect(await page.content()).not.toMatch(/old-one|new-one/);
  await ui.shoot('gray-stays-plan');
  await ui.confirm();
  await expect(ui.result).toContainText('Gray content beta (Addresses 127.0.0.11,127.0.0.12) stays.');
  const formal = text('"new-one"', 1);
  await expect.poll(held).toEqual([gray, gray, formal, formal]);
  await expect(ui.panel('Rollout')).toContainText('4 of 4 current2 on gray content beta');
  await ui.shoot('gray-stays-result');

  const { version } = await cluster.call('GET /config', key);
  await ui.button('Promote').click();
  await expect(ui.dialog.getByRole('heading')).toHaveText('Promote db.yaml (beta)live / SHOP');
  await expect(ui.stop('later-change')).toContainText(`revision ${version.revision}`);
  await ui.shoot('promotion-undoes');
  await ui.consent('Undo the later change');
  await ui.confirm({ Reason: 'the canary is fine' });
  await expect.poll(held).toEqual([gray, gray, gray, gray]);
  await expect(ui.row('Promoted beta', ui.panel('History'))).toContainText('the canary is fine');

  await ui.editor.press('Control+End');
  await page.keyboard.press('Tab');
  await page.keyboard.type('port: 1');
  await page.keyboard.press('Escape');
  await page.keyboard.press('Tab');
  await expect(ui.field('Type')).toBeFocused();
  await page.keyboard.type('p');
  await ui.shoot('tab-indents');
  await ui.button('Review and publish').click();
  await expect(ui.diff).toHaveText(['  port: 1']);
  await ui.shoot('type-contradicts');
  await expect(ui.plan).toContainText('The type contradicts the name');
});

test('a share is chosen with a button, and a promotion asks about a lost canary', async ({
  ui,
  page,
  cluster,
  listen,
}) => {
  const key = { namespace: 'shares', dataId: 'orders.yaml' };
  await cluster.publish({ ...key, content: 'size: 1\n' });
  const held = await listen(key, 10);
  const next = 'size: 10\n';
  const holders = () => held().filter((text) => text === next).length;
  const speak = (language) => page.evaluate((to) => localStorage.setItem('rollcall-language', to), language);
  const path = `/config?${new URLSearchParams(key)}`;
  await ui.open(path);
  await ui.append('size', '0');
  await ui.openDialog('Review and publish');
  await ui.field('Publish to').selectOption('addresses');
  for (const [button, reached] of [
    ['10%', 1],
    ['50%', 5],
    ['One listener', 1],
  ]) {
    await ui.button(button).click();
    await expect(ui.plan).toContainText(`Listeners that get this change: ${reached} of 10.`);
  }
  await ui.shoot('share-en');
  await ui.confirm();
  await expect.poll(holders).toBe(1);
  await expect(ui.panel('Rollout')).toContainText('10 of 10 current');

  await ui.openDialog('Promote');
  await expect(ui.plan).toContainText('Listeners that have the gray text: 1.');
  await expect(ui.submitButton).toBeEnabled();

  const canary = held().indexOf(next);
  const address = `127.0.0.${11 + canary}`;
  held.close(canary);
  await expect.poll(async () => (await cluster.call('GET /config/rollout', key)).total).toBe(9);
  await ui.submit();
  await expect(ui.dialog).toContainText('The plan has a new stop');
  await expect(ui.plan).toContainText('Listeners that have the gray text: 0.');
  await expect(ui.stop('lost-canary')).toContainText(`${address} does not listen any more`);
  await ui.shoot('lost-canary-en');
  expect(holders()).toBe(1);

  await speak('zh-CN');
  await ui.open(path);
  await ui.openDialog('全量发布');
  await expect(ui.dialog).toContainText(`已失去 1 个灰度实例，可能由该灰度内容导致。 ${address} 已不再监听。`);
  await expect(ui.submitButton).toBeDisabled();
  await ui.shoot('lost-canary-zh');

  await speak('en');
  await ui.open(path);
  await ui.openDialog('Promote');
  await ui.consent('Go on although the canaries do not show that the text works');
  expect(holders()).toBe(1);
  await ui.confirm();
  await expect.poll(holders).toBe(10);
});
