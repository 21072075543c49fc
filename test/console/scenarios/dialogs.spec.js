import { readdirSync } from 'node:fs';
import { Cluster } from '../kit/cluster.js';
import { dialogNames, namesIn, Opening } from '../kit/dialogs.js';
import { daily, expect, test as base, withCluster } from '../kit/fixtures.js';

const folder = new URL('../dialogs/', import.meta.url);
const files = await Promise.all(readdirSync(folder).map((file) => import(new URL(file, folder))));
const cases = Object.assign({}, ...files.map((file) => file.default));

let openings = 0;

// prepare sets a case up, and returns what it describes.
const test = base.extend({
  async prepare({ ui, cluster, listen, connect }, use) {
    const started = [];
    const start = async (options) => {
      const own = new Cluster();
      started.push(own);
      await own.start({ size: 1, auth: true, ...options });
      return own;
    };
    await use(async (name) => {
      openings += 1;
      // A long table draws only the rows in view, so the newest name sorts first.
      const [id, ip] = [`thing${9999 - openings}`, `127.7.${openings}.1`];
      return { cluster, ...(await cases[name]({ ui, cluster, listen, connect, start, id, ip })) };
    });
    await ui.page.unrouteAll({ behavior: 'ignoreErrors' });
    await Promise.all(started.map((own) => own.stop()));
  },
});
test.use({ clusterOptions: { size: 1 } });

base('every dialog that writes has a case', () => {
  expect(Object.keys(cases).sort()).toEqual(dialogNames());
  const planted = `<ChangeDialog name="a" /> <PlanDialog name={b ? 'c' : 'd'} /> <ConfirmButton action={e} name={f} />`;
  expect(namesIn(planted)).toEqual(['a', 'c', 'd', 'unnamed']);
});

const unknown = { error: { code: 'outcome_unknown', message: 'the request ended early' } };

/** The ways in which a response is lost take turns. */
const losses = [
  'lost',
  { status: 502, body: 'Bad Gateway' },
  { status: 503, json: unknown },
  { status: 504, body: '' },
];

for (const [i, [name, described]] of Object.entries(cases).entries()) {
  if (typeof described === 'string') continue;
  const loss = losses[i % losses.length];

  test(`dialog ${name}: a colleague is first, and the response is slow and lost`, async ({ ui, prepare }) => {
    const dialog = await prepare(name);
    const [colleague] = dialog.colleagues;
    const first = await Opening.of(ui, name, dialog);
    await first.meet(colleague, loss);
    if (colleague.afterTick !== undefined) return;
    const second = await Opening.of(ui, name, await prepare(name));
    await second.loseResponse(loss);
  });

  test(`dialog ${name}: each mishap by itself`, daily, async ({ ui, prepare }) => {
    const dialog = await prepare(name);
    const alone = await Opening.of(ui, name, dialog);
    await alone.loseResponse('lost');
    for (const n of dialog.colleagues.keys()) {
      const next = await prepare(name);
      const opening = await Opening.of(ui, name, next);
      await opening.meet(next.colleagues[n]);
    }
  });
}

test('a dialog that is closed early still tells its outcome, and leaves the next one alone', async ({
  ui,
  prepare,
}) => {
  const dialog = await prepare('new-token');
  const { wire } = await Opening.of(ui, 'new-token', dialog);
  wire.hold();
  await ui.submitButton.click();
  await wire.arrived();
  await ui.cancel();
  await expect(ui.result).toContainText('Create token: under way');
  await ui.openDialog('New user');
  await ui.field('User', ui.dialog).fill('typed on');
  wire.release();
  await expect(ui.result).toHaveCount(0);
  await expect(ui.field('User', ui.dialog)).toHaveValue('typed on');
  await ui.cancel();
  await expect(ui.dialog).toContainText('rct_');
  await ui.page.keyboard.press('Escape');
  await ui.button('Close', ui.dialog).click();

  await ui.openDialog('Assign role');
  wire.hold();
  await ui.submit({ User: 'nobody', Role: 'team' });
  await wire.arrived(2);
  await ui.cancel();
  wire.release();
  await expect(ui.result).toContainText('Assign role: failed');
});

test('a change between the last read and the write is refused by the node', async ({ ui, prepare }) => {
  const dialog = await prepare('edit-service');
  const opening = await Opening.of(ui, 'edit-service', dialog);
  const [{ act, afterTick }] = dialog.colleagues;
  const overtake = async (route) => {
    await act();
    await route.fallback();
  };
  await ui.page.route(/\/service\?.*reason=/, overtake, { times: 1 });
  await opening.submitTwice();
  await ui.consent('I have seen the other change. Go on with mine.');
  await ui.confirm();
  expect(opening.wire.statuses).toEqual([412, 200]);
  expect(await dialog.read()).toEqual(afterTick);
});

test('a request that never arrived is sent again, and an undo spares a later change', async ({ ui, prepare }) => {
  const dialog = await prepare('quota');
  const opening = await Opening.of(ui, 'quota', dialog);
  await ui.page.route(/\/quota\?/, (route) => route.abort(), { times: 1 });
  await ui.submitButton.click();
  await opening.says('may have been stored');
  await ui.submitButton.click();
  await opening.succeeded(dialog.mine);
  await dialog.colleagues[0].act();
  const theirs = await dialog.read();
  await ui.button('Undo', ui.result).click();
  await opening.says('it was not undone');
  expect(await dialog.read()).toEqual(theirs);
});

test('a dialog works with a node that takes no condition', daily, async ({ ui, prepare }) => {
  const dialog = await prepare('edit-namespace');
  const opening = await Opening.of(ui, 'edit-namespace', dialog);
  const error = { code: 'invalid', field: 'If-Match', message: 'If-Match "1": this route takes no condition' };
  await ui.page.route(/\/namespace\?/, (route) =>
    route.request().headers()['if-match'] ? route.fulfill({ status: 400, json: { error } }) : route.fallback(),
  );
  await opening.meet(dialog.colleagues[0]);
});

test("a change of one's own password never shows the login", daily, async ({ ui, page, prepare }) => {
  const opening = await Opening.of(ui, 'own-password', await prepare('own-password'));
  opening.wire.hold();
  const refused = page.waitForResponse((response) => response.url().includes('/whoami') && response.status() === 401);
  await opening.submitTwice();
  await refused;
  await ui.page.evaluate(() => new Promise((painted) => requestAnimationFrame(() => requestAnimationFrame(painted))));
  await expect(ui.dialog).toBeVisible();
  opening.wire.release();
  await opening.says('Change password: done');
  await expect(ui.button('Log out')).toBeVisible();
});

test('during an upgrade, a namespace whose access would stay is not deleted', daily, async ({ ui }) => {
  await withCluster({ size: 1, auth: true, flags: { 'max-feature-level': 24 } }, async (cluster) => {
    await cluster.call('PUT /namespace', { namespace: 'retired' }, {});
    await cluster.call('POST /tokens', {}, { name: 'deploy', namespaces: ['retired'], action: 'r', ttl: '1h' });
    ui.cluster = cluster;
    await ui.open('/namespaces');
    await ui.openDialog('Delete', ui.row('retired'));
    await expect(ui.dialog.getByRole('alert')).toContainText('Remove it first: deploy');
    await expect(ui.submitButton).toBeDisabled();
    await ui.cancel();

    await cluster.call('DELETE /token', { name: 'deploy' });
    await ui.change('Delete', ui.row('retired'));
    expect((await cluster.call('GET /namespaces')).items.map(({ id }) => id)).toEqual(['public']);
  });
});
