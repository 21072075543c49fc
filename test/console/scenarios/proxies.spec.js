import { grpcConnection } from '../kit/clients.js';
import { expect, test } from '../kit/fixtures.js';
import { gate } from '../kit/proxies.js';

test.use({ httpCredentials: gate, clusterOptions: { size: 1, contextPath: '/registry' } });

test('behind nginx, with a prefix and a password', async ({ ui, page, cluster, startProxy }) => {
  const base = `${(await startProxy('nginx')).toolsUrl}/tools/rollcall`;
  const strays = [];
  page.on('response', (response) => response.status() === 404 && strays.push(response.url()));
  page.on('request', (request) => !request.url().startsWith(`${base}/`) && strays.push(request.url()));
  await cluster.register({ service: 'proxied', ip: '127.0.7.1' });

  await page.goto(`${base}${cluster.contextPath}/`);
  await expect(page).toHaveURL(`${base}/ui/`);
  await ui.logIn(cluster.admin);
  await ui.link('Services').click();
  await page.getByRole('searchbox').fill('proxied');
  await ui.link('proxied').click();
  await expect(page).toHaveURL(`${base}/ui/service?service=proxied`);
  await page.reload();
  await expect(ui.connection).toContainText('Live');
  expect(await page.context().cookies()).toMatchObject([{ path: '/tools/rollcall/api/v1/' }]);
  await ui.drainLast(ui.row('127.0.7.1'));
  await expect(ui.row('127.0.7.1').first()).toContainText('drained');

  await ui.logOut();
  expect(await page.context().cookies()).toEqual([]);
  expect(strays).toEqual([]);
});

for (const name of ['nginx', 'haproxy']) {
  test(`${name} passes logins, changes, event streams and gRPC`, async ({ cluster, startProxy }) => {
    const front = await startProxy(name);
    const nacos = `${front.url}${cluster.contextPath}/v1`;
    const body = new URLSearchParams({ username: cluster.admin.user, password: cluster.admin.password });
    const { accessToken } = await (await fetch(`${nacos}/auth/login`, { method: 'POST', body })).json();
    const watch = await fetch(`${front.url}/api/v1/watch?service=${name}&accessToken=${accessToken}`);

    // As a browser sends it over plain HTTP, with a Basic header that is meant for a proxy.
    const headers = { Origin: front.url, Authorization: `Basic ${btoa('gate:keeper')}` };
    const instance = new URLSearchParams({ serviceName: name, ip: '127.0.7.2', port: 80, accessToken });
    const registered = await fetch(`${nacos}/ns/instance?${instance}`, { method: 'POST', headers });
    expect(await registered.text()).toBe('ok');
    let events = '';
    for await (const text of watch.body.pipeThrough(new TextDecoderStream()))
      if ((events += text).includes('127.0.7.2')) break;
    expect(events).toContain('127.0.7.2');
    await cluster.call('DELETE /instance', { service: name, ip: '127.0.7.2', port: 80 });

    expect((await fetch(`${front.url}/wrong/v1/cs/configs?dataId=a&group=g`)).status).toBe(503);
    const connection = grpcConnection(front, `behind-${name}`);
    await expect.poll(async () => JSON.stringify(await cluster.call('GET /clients'))).toContain(`behind-${name}`);
    connection.destroy();
  });
}
