import AxeBuilder from '@axe-core/playwright';
import { daily, expect, test } from '../kit/fixtures.js';
import { phone } from '../kit/pages.js';

// The console must not depend on where Nacos' routes are.
test.use({ clusterOptions: { size: 1, contextPath: '/registry' } });

const hostile = `<img src=x onerror=alert(1)>\u202e${'W'.repeat(200)}`;

async function release({ nodes, contextPath, token }, route, params) {
  const [method, path] = route.split(' ');
  const body = new URLSearchParams({ namespaceId: 'dev' });
  for (const [name, value] of Object.entries(params)) body.set(name, JSON.stringify(value));
  const url = `${nodes[0].url}${contextPath}/v3/admin/ai/${path}`;
  const response = await fetch(url, { method, body, headers: { accessToken: token } });
  expect(response.status, await response.text()).toBe(200);
}

async function expectSound(page) {
  await expect(page.locator('img[src=x], a[href^=javascript]')).toHaveCount(0);
  expect(await page.locator('body').textContent()).not.toContain('\u202e');
  const { violations } = await new AxeBuilder({ page }).setLegacyMode().analyze();
  expect(violations.filter(({ impact }) => ['serious', 'critical'].includes(impact))).toEqual([]);
  const desktop = page.viewportSize();
  await page.setViewportSize(phone);
  const fits = (parts) => parts.every((part) => part.scrollWidth <= part.clientWidth + 1);
  await expect.poll(() => page.locator('html, .panel').evaluateAll(fits)).toBe(true);
  await page.setViewportSize(desktop);
}

test(
  'MCP servers and agents are shown as text, also to an account for one name',
  daily,
  async ({ ui, page, cluster }) => {
    await ui.open('/ai');
    await expect(ui.main).toContainText(`${cluster.nodes[0].url}/registry/v3/admin/ai/mcp`);
    const weather = (version) => ({
      serverSpecification: { name: 'weather', version, protocol: 'mcp-sse', description: hostile },
      toolSpecification: {
        tools: [
          { name: `forecast-${version}`, description: hostile, inputSchema: { title: hostile, required: ['city'] } },
        ],
        securitySchemes: [{ id: 'key', defaultCredential: 's3cr3t' }],
      },
      endpointSpecification: { type: 'DIRECT', data: { address: '127.0.0.9', port: `800${version}` } },
    });
    await release(cluster, 'POST mcp', weather('1'));
    await release(cluster, 'PUT mcp', weather('2'));
    const card = { version: '1', url: 'javascript:alert(1)', preferredTransport: 'JSONRPC', protocolVersion: '0.3' };
    await release(cluster, 'POST a2a', { agentCard: { ...card, name: 'planner', skills: [{ name: hostile }] } });

    await ui.open('/ai?namespace=dev');
    await expect(page.getByRole('row')).toHaveText([
      /^Name/,
      /^plannerAgent1JSONRPC$/,
      /^weatherMCP server2mcp-sse1 live<img/,
    ]);
    await expectSound(page);
    await ui.field('Name').fill('waether');
    await ui.button('weather').click();
    await page.keyboard.press('Control+k');
    await ui.field('Search', ui.dialog).fill('plan');
    await ui.dialog.getByRole('option', { name: 'planner Agent' }).click();
    await expect(ui.panel('Endpoints')).toContainText('javascript:alert(1)');
    await expect(ui.panel('Skills')).toContainText('<img');
    await expectSound(page);

    const account = await cluster.createUser('ann', 'other:*:ai/weather', 'r');
    await ui.open('/access');
    await ui.button('Grant permission').click();
    for (const [label, value] of Object.entries({ Role: 'ann', Namespace: 'dev', Kind: 'ai' }))
      await ui.field(label, ui.dialog).selectOption(value);
    await expect(ui.dialog.locator('datalist option')).toHaveCount(2);
    await ui.confirm({ Name: 'weather' });
    await expect(ui.main).toContainText('dev:*:ai/weather');

    await page.context().clearCookies();
    await page.goto(cluster.nodes[0].url);
    await ui.logIn(account);
    await expect(page.getByRole('row')).toHaveText([/^Name/, /^weather/]);
    await expect(page.getByRole('navigation').getByRole('link')).toHaveText([
      'MCP and agents',
      'Namespaces',
      'Nodes',
      'Settings',
    ]);
    await ui.link('weather').click();
    await expect(ui.panel('Endpoints')).toContainText('127.0.0.9:8002');
    await expect(ui.panel('Specification')).toContainText('"defaultCredential": "••••••"');
    await ui.button('Show secrets').click();
    await expect(ui.panel('Specification')).toContainText('"defaultCredential": "s3cr3t"');
    await ui.link('1', ui.panel('Versions')).click();
    await expect(ui.panel('Tools')).toContainText('forecast-1');
    await expect(ui.main).not.toContainText('s3cr3t');
    await ui.panel('Tools').getByText('Schema', { exact: true }).click();
    await expect(ui.panel('Tools').getByText('"city"')).toBeVisible();
    await expectSound(page);

    await ui.open('/configs?namespace=dev');
    await page.getByRole('link', { name: '-2-mcp-tools.json' }).click();
    await expect(ui.editor).toContainText('"defaultCredential":"••••••"');
  },
);
