import { nacosClient } from '../kit/clients.js';
import { daily, expect, test } from '../kit/fixtures.js';

test('log in, find a service, drain an instance, see a real client lose it, undo', async ({ ui, page, cluster }) => {
  for (const ip of ['10.0.0.1', '10.0.0.2']) await cluster.register({ service: 'orders', ip });
  await cluster.sync();
  const client = await nacosClient(cluster);
  const usable = async () => (await client.selectInstances('orders')).map(({ ip }) => ip).sort();
  await expect.poll(usable).toEqual(['10.0.0.1', '10.0.0.2']);

  await page.goto(cluster.nodes[1].url);
  await ui.logIn(cluster.admin);
  await ui.link('Services').click();
  await page.getByRole('searchbox').pressSequentially('orde');
  await ui.link('orders').click();
  await ui.current.click();
  await expect(ui.row('udp', ui.panel('Consumers')).first()).toBeVisible();
  await ui.tab('Consumers').press('ArrowLeft');

  await ui.change('Drain', ui.row('10.0.0.1'), { Reason: 'kernel upgrade' });
  await expect(ui.row('10.0.0.1')).toContainText(/drained.*admin: kernel upgrade/);
  await ui.tab('Timeline').click();
  await expect(ui.panel('Timeline')).toContainText(/by admin.*kernel upgrade/);
  await expect.poll(usable).toEqual(['10.0.0.2']);

  await ui.button('Undo').click();
  await expect(ui.panel('Timeline')).toContainText('no longer drained');
  await ui.tab('Instances').click();
  await expect(ui.button('Drain', ui.row('10.0.0.1'))).toBeVisible();
  await expect.poll(usable).toEqual(['10.0.0.1', '10.0.0.2']);
  await client.close();
});

test('a password in metadata is masked until it is asked for', daily, async ({ page, ui, cluster }) => {
  await cluster.register({ service: 'admin', ip: '127.0.0.9' }, { metadata: { userpassword: 'hunter2' } });
  await ui.open('/service?service=admin');
  await ui.row('127.0.0.9').getByText('userpassword=••••••').click();
  await expect(page.locator('body')).not.toContainText('hunter2');
  await ui.button('Show secrets').click();
  await expect(ui.row('127.0.0.9')).toContainText('userpassword=hunter2');
});

test('an IPv6 address has one pair of brackets, however it was registered', daily, async ({ ui, cluster }) => {
  await cluster.register({ service: 'six', ip: '[::1]', port: 80 });
  await cluster.register({ service: 'six', ip: '::1', port: 81 });
  await ui.open('/service?service=six');
  for (const port of [80, 81]) await expect(ui.row(`[::1]:${port}`).first()).toBeVisible();
});

test('a bad weight and a missing reason are refused', daily, async ({ ui, cluster }) => {
  const key = { service: 'weights', ip: '10.0.1.1', port: 8080 };
  await cluster.register(key);
  await ui.open('/service?service=weights');
  await ui.button('Edit').click();
  for (const weight of ['-1', '10001', 'heavy', '']) {
    await ui.field('Weight').fill(weight);
    await expect(ui.dialog).toContainText(`“${weight}” is not a number from 0 to 10000`);
    await expect(ui.button('Override')).toBeDisabled();
  }
  await ui.submit({ Weight: '2', Reason: ' ' });
  await ui.submit({ Reason: 'x'.repeat(16 * 1024) });
  await expect(ui.dialog.getByRole('alert')).toContainText('reason');
  expect(await cluster.call('GET /instance', key)).not.toHaveProperty('override');

  await ui.dialog.getByRole('slider').press('ArrowRight');
  await ui.button('Add entry').click();
  await ui.confirm({ Key: 'track', Value: 'canary' });
  expect(await cluster.call('GET /instance', key)).toMatchObject({ weight: 2.1, metadata: { track: 'canary' } });
});

test('undo restores the earlier override, but never overwrites a later one', daily, async ({ ui, page, cluster }) => {
  const key = { service: 'undo', ip: '10.0.2.1', port: 8080 };
  await cluster.register(key);
  await cluster.call('PUT /override', key, { weight: 3, reason: 'earlier' });
  await ui.open('/service?service=undo');
  await ui.drainLast();
  await ui.button('Undo').click();
  await expect(ui.row(key.ip)).toContainText('earlier');
  expect(await cluster.call('GET /instance', key)).toMatchObject({ weight: 3, enabled: true });

  await ui.drainLast();
  await cluster.call('PUT /override', key, { weight: 7, enabled: false, reason: 'later' });
  await ui.button('Undo').click();
  await expect(page.getByRole('alert')).toContainText('Someone else changed this');
  await expect(ui.row(key.ip)).toContainText('later');
  await ui.change('Enable');
  expect(await cluster.call('GET /instance', key)).toMatchObject({ weight: 7, enabled: true });
});

test('explain says why an instance is missing', async ({ ui, page, cluster }) => {
  const key = { service: 'missing', ip: '10.0.3.1', port: 8080 };
  await cluster.register(key);
  await ui.open('/service?service=missing');
  await ui.link('Why?').click();
  await expect(page.getByText('Returned', { exact: true })).toBeVisible();
  await cluster.call('DELETE /instance', key);
  await expect(page.getByRole('main').getByRole('status').last()).toContainText(/Not returned.*deregistered/);

  await cluster.register({ ...key, group: 'ELSEWHERE', ip: '10.0.3.2' });
  await ui.field('IP').fill('10.0.3.2');
  await ui.button('Explain').click();
  await expect(ui.panel('Did you mean')).toContainText('ELSEWHERE');
});

test('the threshold and the checker of a service are changed', daily, async ({ ui, page, cluster }) => {
  await cluster.register({ service: 'checked', ip: '10.0.4.1' });
  await ui.open('/service?service=checked');
  await ui.change('Edit service', page, { 'Protect threshold': '0.4' });
  await ui.button('Checker: TCP').click();
  await ui.field('Protocol').selectOption('HTTP');
  await ui.confirm({ Path: '/health' });
  expect(await cluster.call('GET /service', { service: 'checked' })).toMatchObject({
    protectThreshold: 0.4,
    clusters: [{ checker: { type: 'HTTP', path: '/health' } }],
  });
});

test('a minimum makes a problem, and changes no other setting', daily, async ({ ui, page, cluster }) => {
  const key = { service: 'needed' };
  await cluster.register({ ...key, ip: '127.36.0.1' });
  const settings = async () => ({ ...(await cluster.call('GET /service', key)), revision: 0 });
  const before = await settings();
  await ui.open('/service?service=needed');
  await ui.button('Set minimum').click();
  for (const wrong of ['1.5', '-1', '20001']) {
    await ui.field('Minimum of instances').fill(wrong);
    await expect(ui.dialog).toContainText(`“${wrong}” is not a whole number`);
    await expect(ui.submitButton).toBeDisabled();
  }
  await ui.confirm({ 'Minimum of instances': '3' });
  await expect.poll(settings).toEqual({ ...before, minInstances: 3, minimumTag: expect.any(Number) });
  await expect(ui.panel('Problems')).toContainText(/degraded.*needed/);
  await ui.shoot('minimum');
  await ui.change('Set minimum', page, { 'Minimum of instances': '0' });
  await expect(page.getByRole('group', { name: 'Minimum' })).toHaveText('Minimum0');
  await ui.change('Set minimum', page, { 'Minimum of instances': '' });
  await expect.poll(settings).toEqual(before);
});
