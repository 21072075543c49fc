import { execFileSync } from 'node:child_process';
import { daily, expect, test } from '../kit/fixtures.js';

// An option gives this file a cluster of its own. For 90 s after a crash, no wait for consumers succeeds.
test.use({ clusterOptions: { size: 3 } });

test('a backup says what it holds, and its download verifies', async ({ ui, page }) => {
  await ui.open('/nodes');
  await expect(ui.panel('Backup')).toContainText(/not encrypted.*every configuration.*key that signs in as anybody/);
  await ui.shoot('backup');
  const download = page.waitForEvent('download');
  await ui.button('Download backup').click();
  execFileSync(process.env.ROLLCALL_BINARY, ['backup', 'verify', await (await download).path()]);
});

test('leadership is transferred', daily, async ({ ui, cluster }) => {
  const [, follower] = await cluster.byRole();
  await ui.open('/nodes');
  await ui.change('Make leader', ui.row(follower.flags['peer-addr']));
  await expect(ui.row(follower.flags['peer-addr']).getByText('leader', { exact: true })).toBeVisible();
});

test('the page goes on when the leader is killed, marks an outage, and reconnects', async ({ ui, page, cluster }) => {
  const [leader, own, third] = await cluster.byRole();
  await ui.open('/', own);
  await leader.kill();
  await expect(page.getByRole('group', { name: 'Raft' }).getByRole('group', { name: leader.id })).toContainText(
    'unreachable',
  );
  await expect(ui.main).toContainText(`the clients of ${leader.id} are not known`);
  await expect(ui.green).toHaveCount(0);
  await cluster.register({ service: 'survivor', ip: '10.6.0.1' });
  await expect(ui.panel('Recent changes')).toContainText('10.6.0.1');

  await ui.link('Nodes').click();
  await ui.button('Remove', ui.row(third.flags['peer-addr'])).click();
  await ui.submit();
  await expect(ui.dialog.getByRole('alert')).toContainText(/majority|quorum/);
  await ui.button('Cancel').click();

  await ui.link('Services').click();
  await ui.link('survivor', page.getByRole('table')).click();
  await expect(ui.row('10.6.0.1')).toBeVisible();
  await third.kill();
  await expect(ui.connection).toHaveText('No leader');
  await ui.link('Nodes').click();
  const cards = ui.panel('Cluster').getByRole('listitem');
  await expect(cards).toHaveCount(3);
  const lefts = () => cards.evaluateAll((all) => all.map((card) => card.getBoundingClientRect().left));
  await expect.poll(async () => new Set(await lefts()).size, 'the members stand in one column').toBe(1);
  await page.goBack();
  await expect(ui.row('10.6.0.1')).toBeVisible();
  await own.kill();
  await expect(ui.connection).toHaveText('Reconnecting');
  await expect(ui.row('10.6.0.1')).toBeVisible();

  await cluster.startAll();
  await cluster.register({ service: 'survivor', ip: '10.6.0.2' });
  await expect(ui.row('10.6.0.2')).toBeVisible();
  await expect(ui.connection).toHaveText('Live');
  await expect(page.getByRole('alert')).toHaveCount(0);
});
