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
