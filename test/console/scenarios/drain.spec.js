import { expect, test } from '../kit/fixtures.js';

test('a drain says when it ends, and takes all services of an address', async ({ ui, page, cluster }) => {
  const ip = '10.7.0.1';
  for (const service of ['host-web', 'host-rpc']) await cluster.register({ service, ip });
  const disabled = async () => (await cluster.call('GET /instances', { ip, health: 'disabled' })).total;
  const whole = page.getByLabel(`Also the other instances at ${ip}`);

  await ui.open('/service?service=host-web');
  await ui.button('Drain').click();
  await expect(page.getByRole('dialog')).toContainText('A normal restart ends the drain');
  await whole.check();
  await expect(page.getByRole('dialog')).toContainText(`host-rpc ${ip}:8080`);
  await ui.confirm();
  await expect.poll(disabled).toBe(2);

  await ui.button('Enable').click();
  await whole.check();
  await ui.confirm();
  await expect.poll(disabled).toBe(0);
  await ui.button('Undo').click();
  await expect.poll(disabled).toBe(2);
});
