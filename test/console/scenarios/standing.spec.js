import { readList } from '../kit/clients.js';
import { daily, expect, test } from '../kit/fixtures.js';

test(
  'a standing drain is set, named wherever it holds, and ended by those who may',
  daily,
  async ({ ui, page, cluster }) => {
    const key = { service: 'racked', ip: '127.38.0.1', port: 8080 };
    const [term, reason] = ['metadata.rack=a', '<b>power</b> $1'];
    await cluster.register(key, { metadata: { rack: 'a' } });
    await cluster.register({ ...key, service: 'racked-too' }, { metadata: { rack: 'b' } });
    const read = () => readList(cluster, cluster.nodes[0], key.service, 'billing');
    const speak = (language) => page.evaluate((to) => localStorage.setItem('rollcall-language', to), language);
    const rule = ui.row(term, ui.panel('Standing drains'));

    await ui.open('/overrides?namespace=public');
    await ui.openDialog('Drain by selector');
    await ui.field('Selector').fill('metadata.rack=A');
    await expect(ui.plan).toContainText('values such as a, b');
    await ui.consent('Drain despite these warnings');
    await ui.confirm();
    await expect(ui.result).toContainText('would prove nothing');
    await ui.change('End drain', rule);
    await expect(rule).toHaveCount(0);

    await read();
    await ui.openDialog('Drain by selector');
    await ui.field('Selector').fill(term);
    await ui.field('Group').fill('DEFAULT_GROUP');
    await ui.field('Duration of the drain').selectOption('2h');
    await ui.consent('Leave no available instance');
    await ui.shoot('standing-set-en');
    await ui.confirm({ Reason: reason });
    await expect(ui.progress).toContainText(/^waiting.*billing · racked/);
    await expect(rule.getByRole('cell')).toContainText([
      term,
      'public / DEFAULT_GROUP',
      /^1$/,
      `${reason}admin`,
      'ago',
      /\d:\d/,
    ]);
    await ui.shoot('standing-list-en');
    await read();
    await expect(ui.progress).toContainText(/^done/);
    await ui.menu('Overview').click();
    await expect(ui.tile('Overrides')).toHaveText(`Overrides${(await cluster.call('GET /overrides')).total + 1}`);

    // The second edit starts from an override, beneath which the instance is enabled.
    await ui.open('/service?service=racked');
    await expect(ui.row(key.ip)).toContainText(`excludedStanding drain ${term} in group DEFAULT_GROUPadmin: ${reason}`);
    await expect(ui.row(key.ip).getByRole('button')).toHaveText(['Edit']);
    await ui.shoot('standing-service-en');
    for (const Weight of ['2', '3']) await ui.change('Edit', ui.row(key.ip), { Weight });

    await speak('zh-CN');
    const name = `分组 DEFAULT_GROUP 中的 ${term}`;
    for (const [shot, path, ...texts] of [
      ['overview', '/', `没有可用实例；实例已按规则下线：${name} (${reason})`],
      ['timeline', '/service?service=racked&tab=timeline', '设置下线规则（用户 admin', '：权重 3'],
      [
        'explain',
        `/explain?service=racked&ip=${key.ip}`,
        `它已按规则下线：${name} (${reason})，操作人 admin，剩余`,
        '已启用',
      ],
      ['audit', '/audit', `设置下线规则 (standing_drain.set)public / ${name}`],
    ]) {
      await read();
      await ui.open(path);
      for (const text of texts) await expect(ui.main).toContainText(text);
      await ui.shoot(`standing-${shot}-zh`);
    }
    await ui.open('/overrides');
    await ui.openDialog('按选择器下线');
    await ui.field('选择器').fill('rack=a');
    await expect(ui.dialog).toContainText('选择器“rack=a”：必须以');
    await expect(ui.submitButton).toBeDisabled();
    await ui.field('选择器').fill('metadata.rack=b\nmetadata.rack=c');
    await expect(ui.dialog).toContainText('没有实例匹配“metadata.rack=c”');
    await ui.shoot('standing-set-zh');

    await speak('en');
    await page.context().clearCookies();
    await page.reload();
    await ui.logIn(await cluster.createUser('rack-owner', 'public:DEFAULT_GROUP:naming/racked', 'rw'));
    await ui.button('End drain', rule).click();
    await expect(ui.dialog).toContainText('may not change all');
    await expect(ui.submitButton).toBeDisabled();
    await ui.cancel();
    await ui.change('Drain by selector', page, { Selector: 'all', Service: key.service, Reason: 'my own' });

    await ui.open('/overrides');
    await ui.change('End drain', rule);
    await expect(ui.result).toContainText(/still disabled: 1.*rack-owner: my own/);
    await ui.shoot('standing-ended-en');
    await ui.change('End drain', ui.row('my own'));
    await read();
    await expect(ui.progress).toContainText(/^done/);
    expect(await cluster.call('GET /instance', key)).toMatchObject({ enabled: true, weight: 3 });
  },
);
