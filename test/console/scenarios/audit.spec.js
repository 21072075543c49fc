import { expectAccessible } from '../kit/axe.js';
import { daily, expect, test } from '../kit/fixtures.js';

test('the audit log has pages and filters, and leads to a history', daily, async ({ ui, page, cluster }) => {
  await cluster.call('PUT /namespace', { namespace: '7f3c' }, { name: 'Fairground' });
  await cluster.publish({ namespace: '7f3c', dataId: 'wheel.yaml', content: 'seats: 40' });
  const changes = Array.from({ length: 210 }, (_, i) => ({
    action: 'publish',
    namespace: 'stalls',
    dataId: `stall${i}`,
    content: 'open',
  }));
  await cluster.call('POST /configs/changes', {}, { changes });

  await ui.open('/audit');
  await ui.main.getByRole('link', { name: 'and 209 more' }).click();
  await expect(ui.row('stall209')).toBeVisible();
  for (let shown = 25; shown <= changes.length; shown += 25) {
    const first = page.getByRole('row').nth(1).getByRole('link', { name: 'stalls' });
    const before = await first.innerText();
    await ui.button('Next').click();
    await expect(first).not.toHaveText(before);
  }
  await expect(ui.row('stall0')).toBeVisible();
  await ui.open('/audit');
  await expect(ui.row('wheel.yaml')).toBeVisible();

  await page.getByRole('searchbox').fill('fairground');
  await expect(page.getByRole('row')).toHaveCount(3);
  await expect(page.getByText('Searched back to the oldest kept records')).toBeVisible();
  await ui.field('Until').fill('2020-01-01T00:00');
  await expect(page.getByText('Nothing matches.')).toBeVisible();

  await ui.open('/audit');
  await ui.field('Namespace').selectOption('7f3c');
  await expect(page.getByRole('row')).toHaveCount(3);
  await ui.row('wheel.yaml').getByRole('link', { name: 'wheel.yaml' }).click();
  await expect(ui.panel('History')).toContainText('in use');
});

test('the audit log finds a token, and a row opens with its values', async ({ ui, page, cluster }) => {
  const token = await cluster.call('POST /tokens', {}, { name: 'ci', ttl: '1h', namespaces: ['leaky'], action: 'rw' });
  await cluster.sync();
  await cluster.call.call(
    { nodes: cluster.nodes, token: token.secret },
    'PUT /service',
    { namespace: 'leaky', service: 'planted' },
    {},
  );
  await cluster.createUser('audited-ann', 'leaky:*:*', 'r');
  await cluster.call('PUT /namespace', { namespace: 'leaky' }, { name: 'Before' });
  await cluster.call('PUT /namespace', { namespace: 'leaky', reason: 'new team' }, { name: 'After' });
  await expect(cluster.call('PUT /role', { user: 'audited-nobody', role: 'ops' })).rejects.toThrow();
  const rows = ui.main.locator('tbody tr');
  const search = (text) => page.getByRole('searchbox').fill(text);

  await ui.open('/audit');
  await search('token:ci');
  await expect(rows).toHaveText([/token:ci.*planted/]);
  await search('permission.add');
  await expect(ui.row('audited-ann: leaky:*:* r')).toBeVisible();
  await search('new team');
  await expect(rows).toHaveText([/new team/]);
  await rows.getByText('Old and new values').click();
  await expect(rows.getByText('Old: Before')).toBeVisible();
  await expect(rows.getByText('New: After')).toBeVisible();
  await expectAccessible(page, 'an open record');

  await page.route('**/api/v1/audit?*', async (route) => {
    const response = await route.fetch();
    await route.fulfill({ json: { ...(await response.json()), unanswered: ['n3'] } });
  });
  await search('token:other');
  await expect(ui.main).toContainText('No match in the records that could be searched');
  await page.unrouteAll({ behavior: 'wait' });

  await page.evaluate(() => localStorage.setItem('rollcall-language', 'zh-CN'));
  await ui.open('/audit?q=绑定角色');
  await expect(ui.row('audited-nobody')).toContainText(/绑定角色 \(role\.grant\).*不存在.*已拒绝/);
});
