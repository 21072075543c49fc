import { readList } from '../kit/clients.js';
import { daily, expect, test } from '../kit/fixtures.js';

test(
  "a host's drain shows its plan, and it and its end keep a separate drain",
  daily,
  async ({ ui, page, cluster }) => {
    const ip = '10.7.0.1';
    for (const service of ['host-web', 'host-rpc', 'host-faulty']) await cluster.register({ service, ip });
    await cluster.register({ service: 'host-web', ip: '10.7.0.2' });
    await cluster.call('PUT /drain', { service: 'host-faulty', ip, port: 8080 }, { reason: 'keep out' });
    const drains = async () =>
      (await cluster.call('GET /instances', { ip, health: 'disabled' })).items.map(
        ({ service, override }) => `${service}: ${override.reason}${override.drain.host ? ', host' : ''}`,
      );
    const all = ['host-faulty: keep out', 'host-rpc: reboot, host', 'host-web: reboot, host'];
    const kept = `Separate or earlier drains were kept: public / DEFAULT_GROUP / host-faulty ${ip}:8080`;
    const whole = page.getByLabel(`Also the other instances at ${ip}`);

    await ui.open('/service?service=host-web');
    await ui.button('Drain', ui.row(ip)).click();
    await expect(ui.dialog).toContainText('A normal restart ends the drain');
    await expect(ui.dialog.getByRole('heading')).toContainText('public / DEFAULT_GROUP / host-web');
    await expect(ui.plan).toContainText(/2 → 1.*10\.7\.0\.1:808050% → 0%.*10\.7\.0\.2:808050% → 100%/);
    await whole.check();
    await expect(ui.plan).toContainText('host-rpcAvailable instances: 1 → 0');
    await ui.consent('Leave no available instance');
    await ui.confirm({ Reason: 'reboot' });
    await expect.poll(drains).toEqual(all);

    await ui.button('Enable').click();
    await whole.check();
    await ui.confirm();
    await expect(ui.result.filter({ hasText: 'Enable: stored' })).toContainText(kept);
    await expect.poll(drains).toEqual(['host-faulty: keep out']);
  },
);

test('the progress names a consumer until it has the drain', async ({ ui, page, cluster }) => {
  const service = 'awaited';
  for (const ip of ['10.7.1.1', '10.7.1.2']) await cluster.register({ service, ip });
  const read = (app) => readList(cluster, cluster.nodes[0], service, app);
  const [quick, slow] = ['cart', '<b>billing</b>'];
  await Promise.all([quick, slow].map(read));
  await page.route('**/watch?*', (route) => route.abort()); // the page's own watch is no part of the counts
  await ui.open(`/service?service=${service}`);
  await expect(ui.current).toHaveText('2 of 2 consumers current');

  await ui.button('Drain', ui.row('10.7.1.1')).click();
  await expect(ui.plan).toContainText('Consumers: 2');
  await ui.confirm();
  await expect(ui.row('10.7.1.2')).toContainText('100%');
  await read(quick);
  await expect(ui.progress).toContainText('1 of 2 consumers up to date');
  await expect(ui.progress).toContainText(`${slow} · next poll due`);
  await expect(ui.result).not.toContainText('done');
  await ui.tab('Consumers').click();
  await expect(ui.current).toHaveText('1 of 2 consumers current');
  await expect(ui.row(slow)).toContainText(/behind.*for \d+ s.*next poll dueStill has 10\.7\.1\.1:8080$/);

  // All known consumers have it, but a node says that it may not know them all.
  const partial = { done: false, incomplete: ['n2 has restarted'], lost: ['n3'], warnings: ['The list is empty.'] };
  await page.route('**/subscribers/wait?*', async (route) => {
    const response = await route.fetch();
    await route.fulfill({ json: { ...(await response.json()), ...partial } });
  });
  await page.waitForRequest('**/subscribers/wait?*instance=10.7.1.1*revision=*');
  await read(slow);
  await expect(ui.progress).toContainText(/^waiting2 of 2.*n2 has restarted.*left out: n3.*The list is empty/);
  await page.unrouteAll({ behavior: 'wait' });
  await expect(ui.progress).toContainText(/^done2 of 2/);
});

test(
  'a weight needs its plan, and an edit leaves a drain its reason and time limit',
  daily,
  async ({ ui, page, cluster }) => {
    const key = { service: 'canary', ip: '10.7.2.1', port: 8080 };
    const override = () => cluster.call('GET /override', key);
    await cluster.register(key);
    await cluster.call('PUT /override', key, { weight: 3, reason: 'canary', for: '2h' });
    await ui.open('/service?service=canary');
    await ui.button('Edit').click();
    await expect(ui.submitButton).toBeEnabled();
    await ui.field('Weight').fill('0');
    await ui.consent('Leave no available instance');

    let fail;
    const outage = new Promise((resolve) => (fail = resolve));
    await page.route('**/drain/plan?*', (route) => outage.then(() => route.abort()));
    await Promise.all([page.waitForRequest('**/drain/plan?*weight=4*'), ui.field('Weight').fill('4')]);
    await expect(ui.submitButton).toBeDisabled();
    fail();
    await expect(ui.plan).toContainText('The plan could not be read');
    await ui.pass('unknown-result');
    await expect(ui.submitButton).toBeEnabled();
    await page.unrouteAll({ behavior: 'wait' });
    await ui.button('Cancel').click();

    const { reason, until, drain } = (await cluster.call('PUT /drain', key, { reason: 'heap dump', for: '1h' }))
      .override;
    await expect(ui.row(key.ip)).toContainText('heap dump');
    await ui.change('Edit', ui.row(key.ip), { Weight: '5', Reason: 'more' });
    expect(await override()).toMatchObject({
      weight: 5,
      reason,
      until,
      drain: { rest: { ...drain.rest, reason: 'more' } },
    });
    await ui.button('Undo').click();
    await expect.poll(override).toMatchObject({ weight: 3, enabled: false, reason, until, drain });
  },
);

test('the progress names whom it leaves out, and fails when the drain is ended', daily, async ({ ui, cluster }) => {
  const key = { service: 'returning', ip: '127.37.0.1', port: 8080 };
  const [node] = cluster.nodes;
  for (const ip of [key.ip, '127.37.0.2']) await cluster.register({ ...key, ip });
  await readList(cluster, node, key.service, 'billing');
  await readList(cluster, node, key.service, '', { agent: 'curl/8.5.0' });
  await ui.open('/service?service=returning');
  await ui.change('Drain', ui.row(key.ip));
  await expect(ui.progress).toContainText(/^waiting.*billing.*Not waited for: 1.*curl.*read the list only once/);
  await ui.shoot('progress-waiting');
  await cluster.call('DELETE /drain', key);
  await expect(ui.progress).toContainText(/^failed/);
  await expect(ui.progress.getByRole('alert')).toContainText(key.ip);
  await ui.shoot('progress-failed');

  await cluster.call('PUT /drain', key, {});
  await expect(ui.row(key.ip).getByRole('cell', { name: 'drained' })).toHaveText(/drainedadmin$/);
});
