import { expectAccessible } from '../kit/axe.js';
import { grpcConnection } from '../kit/clients.js';
import { expect, test } from '../kit/fixtures.js';
import { pagesOf, phone } from '../kit/pages.js';

const hostile = `<script>alert(1)</script><img/src=x>"'%41&\u202eשלום`;
// The server refuses markup in the name of a service; this is the worst that it accepts.
const awkward = '../%41&lt;#?';
const key = { service: awkward + 'W'.repeat(400), ip: '10.5.0.1', port: 8080 };
const config = { dataId: `..${'W'.repeat(240)}.xml` };

/** The parts of the page whose content is wider than they are. */
const overflowing = () =>
  [...document.querySelectorAll('html, .panel, .notice, :has(> .data-table), [role=dialog]')]
    .filter((part) => part.scrollWidth > part.clientWidth + 1)
    .map((part) => part.innerText.slice(0, 80));

/** Outside a long run, axe checks only these. Text and layout are always checked on every page. */
const axeSample = ['login', 'override dialog', 'services', 'config'];

/** Checks the page as a light desktop and as a dark phone. */
async function inspect(page, name) {
  const withAxe = process.env.ROLLCALL_E2E === 'long' || axeSample.includes(name);
  const desktop = page.viewportSize();
  await expect(page.locator('body script, img[src=x]'), name).toHaveCount(0);
  expect(await page.locator('body').innerText(), name).not.toContain('\u202e');
  expect((await page.locator('option').allTextContents()).join(), name).not.toContain('\u202e');
  await expect.poll(() => page.evaluate(overflowing), name).toEqual([]);
  if (withAxe) await expectAccessible(page, name);

  await page.emulateMedia({ colorScheme: 'dark' });
  await page.setViewportSize(phone);
  await expect(page.locator('html')).toHaveAttribute('data-mantine-color-scheme', 'dark');
  await expect.poll(() => page.evaluate(overflowing), `${name}, phone`).toEqual([]);
  if (withAxe)
    await expectAccessible(page, `${name}, dark`, ['color-contrast', 'button-name', 'scrollable-region-focusable']);
  await page.emulateMedia({ colorScheme: 'light' });
  await page.setViewportSize(desktop);
}

test('with hostile text, pages pass axe and keep their layout', async ({ ui, page, cluster }) => {
  await cluster.register(key, { metadata: { [hostile]: hostile + 'W'.repeat(16_000) } });
  await cluster.register({ ...key, ip: '10.5.0.2' }, { healthy: false });
  await cluster.call('PUT /namespace', { namespace: 'hostile' }, { description: hostile });
  await cluster.register({ namespace: 'evil\u202e', service: 'disguised', ip: '10.5.0.3' });
  const content = `<!-- ${hostile} -->\n<a b="c">${'W'.repeat(500)}</a>`;
  await cluster.publish({ ...config, content, description: hostile, appName: hostile }, { reason: hostile });
  await cluster.publish({ ...config, content, gray: { name: 'east', rule: 'zone=east' } });
  await page.goto(cluster.nodes[0].url);
  await ui.loaded();
  await inspect(page, 'login');

  await ui.open('/services');
  await page.getByRole('link', { name: awkward }).click();
  await ui.drainLast(ui.row(key.ip), { Reason: hostile + 'W'.repeat(180) });
  await expect(ui.row(key.ip)).toContainText(`admin: ${hostile.replace('\u202e', '‹U+202E›')}`);
  await ui.tab('Timeline').click();
  await expect(ui.panel('Timeline')).toContainText('<script>');
  await expect.poll(() => page.evaluate(overflowing)).toEqual([]);
  await ui.tab('Instances').click();
  await ui.openDialog('Edit', ui.row(key.ip));
  await ui.button('Add entry').click();
  await inspect(page, 'override dialog');
  await page.keyboard.press('Escape');
  await expect(ui.button('Edit', ui.row(key.ip))).toBeFocused();
  await page.keyboard.press('Control+k');
  await expect(ui.dialog).toContainText(awkward);
  await inspect(page, 'palette');
  await page.keyboard.press('Escape');
  await expect(ui.dialog).toHaveCount(0);

  const connection = grpcConnection(cluster.nodes[1], hostile);
  for (const [name, path] of [
    ...pagesOf(key, config),
    ['refused name', `/service?service=${encodeURIComponent(hostile)}`],
  ]) {
    await ui.open(path);
    if (!['nodes', 'access', 'settings'].includes(name))
      await expect(page.getByRole('main'), name).toContainText(name === 'services' ? awkward : '<script>');
    await inspect(page, name);
  }
  connection.destroy();
});
