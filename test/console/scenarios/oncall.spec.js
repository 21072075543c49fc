import { daily, expect, test } from '../kit/fixtures.js';
import { at } from '../kit/pages.js';

const hostile = `<img/src=x>"till'&lt;`;

test('a crashed service leads the overview, its graph and its host, until it is deleted', async ({
  ui,
  page,
  connect,
  openCluster,
}) => {
  const [tax, order, till] = [
    ['tax', 1],
    ['order', 2],
    [hostile, 3],
  ].map(([app, host]) => connect(openCluster, app, { ip: `127.31.0.${host}` }));
  await Promise.all([tax.register({ service: 'tax' }), order.register({ service: 'order' })]);
  await Promise.all([order.subscribe({ service: 'tax' }), till.subscribe({ service: 'order' })]);
  const asked = [];
  page.on('request', (request) => asked.push(new URL(request.url()).pathname));
  await page.goto(`${openCluster.nodes[0].url}/ui/?namespace=elsewhere`);
  await expect(ui.green).toContainText('No problems');

  tax.destroy();
  await expect(ui.panel('Problems').getByRole('listitem')).toHaveText([
    /^downtax.*for \d+ s.*lost its connection.*Waiting: order$/,
  ]);
  await expect(ui.green).toHaveCount(0);
  expect(asked.filter((path) => /\/(applications|services|graph|weak-spots)$|layout/.test(path))).toEqual([
    '/api/v1/applications',
  ]);

  await ui.link('tax', ui.panel('Problems')).click();
  await ui.tab('Dependencies').click();
  await expect(ui.graph.getByRole('link')).toHaveText([
    'taxdown · 0 available',
    'orderClients: 1',
    `${hostile}Clients: 1`,
  ]);
  await expect(ui.panel('Dependencies')).toContainText('not a call');
  await ui.graph.getByRole('link', { name: hostile }).click();
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(hostile);
  await expect(page.locator('img[src=x]')).toHaveCount(0);
  await ui.link('order', ui.panel('Subscribes to')).click();
  await ui.link('127.31.0.2:8080').first().click();
  await expect(page.getByRole('alert')).toHaveText(
    /^Without this host, these services have no available instance: order \(public.*\)$/,
  );
  await expect(ui.panel('After a drain of this host')).toContainText(`1 → 01${hostile}`);

  await ui.link('tax', ui.panel('Subscribes to')).click();
  await ui.change('Delete');
  await ui.menu('Overview').click();
  await expect(ui.green).toBeVisible();
  await expect(ui.panel('Recent changes')).toContainText(/outagetax.*down for \S+, until the service was deleted/);
});

test(
  'an account sees only the problems and applications of what it may read',
  daily,
  async ({ ui, page, cluster, connect }) => {
    for (const namespace of ['ours', 'theirs']) {
      await cluster.register({ namespace, service: `ledger-${namespace}`, ip: '127.31.1.1' });
      await connect(cluster, `app-${namespace}`, { namespace, ip: '127.31.1.2' }).subscribe({
        service: `ledger-${namespace}`,
        group: 'SHOP',
      });
    }
    const account = await cluster.createUser('on-call', 'ours:*:naming/*', 'r');
    await page.goto(cluster.nodes[0].url);
    await ui.logIn(account);
    await expect(ui.panel('Problems').getByRole('listitem')).toHaveText([
      /^misdirectedledger-oursours \/ SHOP.*app-ours.*Near miss: ledger-ours \(ours \/ DEFAULT_GROUP\)/,
    ]);
    await expect(ui.main).not.toContainText('theirs');
    await ui.link('ledger-ours', ui.panel('Problems')).first().click();
    await expect(ui.main).toContainText('This service does not exist');
    await expect(ui.button('Delete')).toHaveCount(0);
    await ui.row('app-ours', ui.panel('Consumers')).getByRole('link', { name: /^127/ }).click();
    await expect(ui.panel('Subscribes to')).toContainText('app-ours');
    await expect(ui.main).not.toContainText('theirs');
  },
);

test('Delete plans again when a gray release has begun since its dialog opened', daily, async ({ ui, cluster }) => {
  const key = { namespace: 'late-gray', dataId: 'a' };
  await cluster.publish({ ...key, content: 'formal' });
  await ui.open(at('/config', key));
  await ui.button('Delete').click();
  await expect(ui.submitButton).toBeEnabled();
  await cluster.publish({ ...key, content: 'gray', gray: { name: 'east', rule: 'zone=east' } });
  await ui.submit();
  await expect(ui.dialog.getByRole('alert')).toContainText('Check the plan again');
  await expect(ui.plan).toContainText('Gray release east (Labels zone=east) ends too.');
  expect(await cluster.call('GET /config', key)).toMatchObject({
    content: 'formal',
    grays: [{ gray: { name: 'east' } }],
  });
  await ui.consent('I have seen the other change. Go on with mine.');
  await ui.confirm();
  await expect(cluster.call('GET /config', key)).rejects.toThrow('404');
});
