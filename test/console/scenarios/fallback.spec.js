import { readList } from '../kit/clients.js';
import { daily, expect, test } from '../kit/fixtures.js';

test(
  'a fallback is set, named wherever it lends, planned for in drains, and removed',
  daily,
  async ({ ui, page, cluster }) => {
    const lent = { namespace: 'lender', service: 'lent', ip: '127.39.0.1', port: 8080 };
    const own = { ...lent, namespace: 'laptop', ip: '127.39.0.9' };
    const second = { ...lent, ip: '127.39.0.2' };
    await cluster.register(lent);
    await cluster.call('PUT /namespace', { namespace: 'laptop' }, { name: 'laptop' });
    const read = () =>
      readList(cluster, cluster.nodes[0], 'lent', 'billing', {
        namespaceId: 'laptop',
        agent: 'Nacos-Go-Client:v1.1.4',
      });
    const speak = (language) => page.evaluate((to) => localStorage.setItem('rollcall-language', to), language);
    const rule = ui.row('laptop', ui.panel('Fallbacks'));
    const borrowed = ui.panel('Fallback instances');
    const name = 'namespace=laptop&service=lent';

    await ui.open('/namespaces?namespace=laptop');
    await read();
    await ui.openDialog('Set fallback');
    await ui.field('Sources').fill('lender, lendr');
    await expect(ui.plan).toContainText('lent falls back to lender');
    await ui.consent('Use sources that have no service and may be mistyped');
    await ui.shoot('fallback-set-en');
    await ui.confirm();
    await expect(ui.progress).toContainText(/^waiting.*billing · lent/);
    await read();
    await expect(ui.progress).toContainText(/^done/);
    await ui.change('Edit', rule, { Sources: 'lender' });
    await ui.change('Edit', ui.row('laptop', ui.panel('All namespaces')), { Name: 'Mine' });
    await expect(rule.getByRole('cell')).toContainText(['Mine (laptop)', /^lender$/, /^1$/]);
    await ui.shoot('fallback-list-en');

    await ui.menu('Services').click();
    await expect(ui.row('lent')).toContainText(/from lender.*falls back/);
    await ui.shoot('fallback-services-en');
    await ui.link('lent').click();
    await expect(borrowed).toContainText(lent.ip);
    await expect(ui.link('lent', ui.main)).toHaveAttribute('href', /namespace=lender/);
    await expect(ui.button('Delete').or(ui.button('Drain'))).toHaveCount(0);
    await cluster.register(second);
    await expect(borrowed).toContainText(second.ip);
    await cluster.call('DELETE /instance', second);

    await cluster.register(own);
    await expect(borrowed).toHaveCount(0);
    await ui.button('Drain').click();
    await expect(ui.plan).toContainText('lent falls back to lender');
    await ui.shoot('fallback-drain-en');
    await ui.pass('failover');
    await ui.confirm();
    await read();
    await expect(borrowed).toContainText(lent.ip);
    await ui.shoot('fallback-service-en');
    await ui.button('Enable').click();
    await expect(ui.plan).toContainText('lent returns from lender to its own instances');
    await ui.cancel();
    await ui.tab('Dependencies').click();
    await expect(ui.graph).toContainText('1 available · from lender');
    await ui.shoot('fallback-graph-en');

    await speak('zh-CN');
    await page.setViewportSize({ width: 390, height: 844 });
    const idle = { ...own, port: 8081 };
    await cluster.register(idle, { weight: 0 });
    for (const [shot, path, ...texts] of [
      ['services', '/services?namespace=laptop', '来自 lender'],
      ['service', `/service?${name}`, '回退实例'],
      ['timeline', `/service?${name}&tab=timeline`, '不再回退到 lender', '回退规则已变更（用户 admin'],
      ['explain', `/explain?${name}&ip=${lent.ip}`, '会返回。已回退到 lender/', '已在来源处注册'],
      ['idle', `/explain?${new URLSearchParams(idle)}`, '不会返回：它不健康或权重为 0。已回退到'],
      ['host', `/host?ip=${lent.ip}`, 'lent 将不再回退到 lender，且没有可用实例'],
      ['audit', '/audit', '设置回退规则 (fallback.set)'],
      ['list', '/namespaces', '回退中的服务'],
    ]) {
      await read();
      await ui.open(path);
      for (const text of texts) await expect(ui.main).toContainText(text);
      await ui.shoot(`fallback-${shot}-zh`, { fullPage: true });
    }
    await ui.openDialog('设置回退规则');
    await ui.field('来源').fill('lender/DEFAULT_GROUP');
    await expect(ui.dialog).toContainText('还须填写消费者查询的分组');
    await expect(ui.submitButton).toBeDisabled();
    await ui.field('分组').fill('GATEWAY');
    await expect(ui.dialog).toContainText('lent 将回退到 lender/DEFAULT_GROUP');
    await ui.shoot('fallback-set-zh');
    await ui.open('/overrides?namespace=laptop');
    await ui.openDialog('按选择器下线');
    await ui.field('选择器').fill('network=127.39.0.0/24');
    await expect(ui.dialog).toContainText(`lent 的 ${lent.ip}:8080（来自 lender）`);

    await speak('en');
    for (const key of [own, idle]) await cluster.call('DELETE /instance', key);
    await ui.open('/namespaces');
    await read();
    await ui.button('Remove', rule).click();
    await expect(ui.plan).toContainText(/ignores an empty list: .*billing/);
    await ui.consent('Leave no available instance');
    await ui.shoot('fallback-remove-en');
    await ui.confirm();
    await expect(rule).toHaveCount(0);
    await read();
    await expect(ui.progress).toContainText(/^failed.*the list is empty/);

    // Later scenarios share the cluster, and would see these outages.
    await cluster.call('DELETE /instance', lent);
    for (const { namespace, service } of [own, lent]) await cluster.call('DELETE /service', { namespace, service });
  },
);
