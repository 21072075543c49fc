import { expect, test } from '../kit/fixtures.js';

const count = 10_000;
const limitMs = 1000;

/** Prints how long some work takes, and returns the milliseconds. */
async function timed(name, work) {
  const start = performance.now();
  await work();
  const ms = Math.round(performance.now() - start);
  console.log(`${name}: ${ms} ms`);
  return ms;
}

/** Unlike a locator, this looks in every frame. */
const shown = (page, selector) => page.waitForFunction((s) => document.querySelector(s), selector);

test('among 10,000 configurations, the list and a search by name appear within 1 s', async ({ ui, page, cluster }) => {
  for (let from = 0; from < count; from += 1000) {
    const changes = Array.from({ length: 1000 }, (_, i) => ({
      action: 'publish',
      dataId: `app-${count + from + i}.properties`,
      content: `marker=m${from + i}m\n${'some.key=some value\n'.repeat(50)}`,
    }));
    await cluster.call('POST /configs/changes', {}, { changes });
  }
  await page.goto(cluster.nodes[0].url); // starts the renderer
  await ui.open('/nodes');
  await (await page.context().newCDPSession(page)).send('Network.clearBrowserCache');
  const list = await timed('list, from navigation with an empty cache', async () => {
    await page.goto(`${cluster.nodes[0].url}/ui/configs`, { waitUntil: 'commit' });
    await shown(page, 'a[href*="app-10000."]');
  });
  const search = (name, label, text, found) =>
    timed(name, async () => {
      await ui.field(label).fill(text);
      await shown(page, `a[href*="${found}"]`);
    });
  await ui.button('Next').click();
  await expect(ui.link('app-10025.properties')).toBeVisible();
  const byName = await search('search by name', 'Data ID, group, app or tag', '19876', 'app-19876.');
  await ui.field('Data ID, group, app or tag').fill('');
  await search('search by content', 'Text in the content', 'm7654m', 'app-17654.');
  expect(Math.max(list, byName)).toBeLessThan(limitMs);
});

for (const [ends, endOf] of Object.entries({ LF: () => '\n', mixed: (i) => (i % 7 ? '\r\n' : '\n') }))
  test(`1 MiB of YAML with ${ends} line ends is edited, compared and published`, async ({ ui, page, cluster }) => {
    const key = { dataId: `large-${ends}.yaml` };
    const lines = Array.from({ length: 32_768 }, (_, i) => `key-${100_000 + i}: a value of some size${endOf(i)}`);
    await cluster.publish({ ...key, content: lines.join('') });
    await timed('open', async () => {
      await ui.open(`/config?${new URLSearchParams(key)}`);
      await shown(page, '.cm-line');
    });
    await ui.append('key-100001', '!');
    await page.keyboard.press('Control+End');
    const typed = 'last: typed by hand.';
    await timed(`type ${typed.length} characters`, () => page.keyboard.type(typed));
    await timed('diff', async () => {
      await ui.button('Review and publish').click();
      await shown(page, '[data-kind=added]');
    });
    await expect(ui.diff).toHaveCount(3);
    await timed('publish', () => ui.confirm());
    lines[1] = lines[1].replace('size', 'size!');
    expect((await cluster.call('GET /config', key)).content === lines.join('') + typed).toBe(true);
  });
