// The console's pure modules. These tests need neither a browser nor a node.
import { readFileSync } from 'node:fs';
import { expect, test } from '@playwright/test';
import * as zh from '../../../internal/console/web/src/i18n/zh/sentences.ts';
import { isAddress, parseAddresses, spellLabels } from '../../../internal/console/web/src/pages/config/rules.ts';
import { springImport } from '../../../internal/console/web/src/pages/config/spring.ts';
import { lastDifferent } from '../../../internal/console/web/src/pages/config/versions.ts';
import { doubtsAbout } from '../../../internal/console/web/src/pages/instances/doubts.ts';
import { allIsWell } from '../../../internal/console/web/src/pages/overview/verdict.ts';
import {
  hasEnded,
  sumUp,
  toneOfConsumer,
  toneOfConsumers,
} from '../../../internal/console/web/src/pages/service/progress.ts';
import {
  allowFor,
  collisions,
  copiesTooMuch,
  overwriteOf,
  pinned,
} from '../../../internal/console/web/src/plan/steps.ts';
import { isSecretEntry } from '../../../internal/console/web/src/ui/secretEntry.ts';

test('metadata is masked by the rule of the command line', () => {
  const file = new URL('../../../internal/config/secrets/testdata/metadata.json', import.meta.url);
  const entries = JSON.parse(readFileSync(file, 'utf8'));
  expect(entries.map((entry) => ({ ...entry, secret: isSecretEntry([entry.key, entry.value]) }))).toEqual(entries);
});

test('gray addresses are accepted with any separator and with ports', () => {
  const typed = ' 10.0.0.1，10.0.0.2 10.0.0.3:8080；10.0.0.1、[::1]:80\n fe80::1,10.0.0.4：80,';
  const addresses = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '::1', 'fe80::1', '10.0.0.4'];
  expect(parseAddresses(typed)).toEqual(addresses);
  expect(addresses.every(isAddress)).toBe(true);
  expect(['10.0.0', '10.0.0.256', '010.0.0.1', 'host', '::g', '10.0.0.0/8', ''].filter(isAddress)).toEqual([]);
  expect(spellLabels('zone＝east， app=a b,')).toBe('zone=east,app=a b');
});

test('a version is compared with the last content that differs', () => {
  const history = [
    { revision: 9, md5: 'c', gray: { name: 'beta' } },
    { revision: 8, replaces: 6, md5: 'b' },
    { revision: 6, replaces: 5, md5: 'b' },
    { revision: 5, replaces: 4, md5: 'b' },
    { revision: 4, replaces: 3, md5: 'a', type: 'yaml' },
    { revision: 3, md5: 'a' },
    { revision: 2, replaces: 1, deleted: true },
    { revision: 1, md5: 'z' },
  ];
  const before = history.map((version) => lastDifferent(history, version)?.revision);
  expect(before).toEqual([8, 4, 4, 4, 3, undefined, 1, undefined]);
});

test('a commit names the revisions that its plan saw', () => {
  const step = { replaces: { revision: 7 }, source: { revision: 3 } };
  expect(pinned({ action: 'promote' }, step)).toEqual({ action: 'promote', ifRevision: 7, revision: 3 });
  expect(pinned({ action: 'clone', from: { group: 'g' } }, { source: step.source })).toEqual({
    action: 'clone',
    ifRevision: 0,
    from: { group: 'g', revision: 3 },
  });
  expect(pinned({ action: 'publish' }, { hidden: true })).toEqual({ action: 'publish' });
});

test('a tick holds for one content only', () => {
  expect(overwriteOf({ md5: 'a' })).not.toBe(overwriteOf({ md5: 'b' }));
  expect(overwriteOf({ source: { revision: 1 } })).not.toBe(overwriteOf({ source: { revision: 2 } }));
});

test('clones with one target collide, and 5 MiB bound what they copy', () => {
  expect(collisions(['x', 'y', 'x'].map((dataId) => ({ group: 'C', dataId })))).toEqual([true, false, true]);
  const copies = (n) => Array(n).fill({ source: { bytes: 1_000_000 } });
  expect([5, 6].map((n) => copiesTooMuch(copies(n)))).toEqual([false, true]);
});

test('a commit allows only what its plan has shown', () => {
  const step = (...codes) => ({ warnings: codes.map((code) => ({ code })) });
  expect(allowFor([{}, step('syntax', 'note'), step('similar-namespace')])).toEqual(['similar-namespace']);
});

test('a standing drain is doubted if it may be mistyped, hides services or shortens a rule', () => {
  const doubts = (plan, term, end = Infinity) => doubtsAbout({ matched: 0, ...plan }, [term], end).join();
  expect(doubts({}, 'cluster=a')).toContain('all terms');
  expect(doubts({}, 'network!=127.0.0.0/8')).toBe('');
  expect(doubts({ partial: true }, 'all')).toContain('may not read');
  expect(doubts({ present: {}, unmatched: [{ term: 'all' }] }, 'all')).toBe('');
  expect(doubts({ present: {} }, 'all', 1)).toContain('earlier');
  expect(doubts({ present: { until: new Date(1).toISOString() } }, 'all', 2)).toBe('');
});

test('several services are done only when each says so, whatever their counts', () => {
  const done = { service: 'a', done: true, current: 2, total: 2, behind: [], lost: ['n3'] };
  const partial = { ...done, service: 'b', done: false, incomplete: ['n2 is silent'], warnings: ['empty'] };
  expect(sumUp([done, done]).done).toBe(true);
  expect(sumUp([done, partial])).toEqual({
    done: false,
    current: 4,
    total: 4,
    behind: [],
    failures: [],
    leftOut: [],
    leftOutTotal: 0,
    links: [],
    incomplete: ['n2 is silent'],
    lost: ['n3'],
    warnings: [{ text: 'empty', services: ['b'] }],
  });
});

test('a wait that has failed has ended, but is not done', () => {
  const failed = { service: 'a', done: false, failure: 'served again', leftOutTotal: 7, leftOut: [{ app: 'x' }] };
  const waiting = { service: 'b', done: false, leftOutTotal: 1 };
  expect([failed, waiting, undefined].map(hasEnded)).toEqual([true, false, false]);
  expect(sumUp([failed, waiting])).toMatchObject({
    done: false,
    failures: [{ service: 'a', text: 'served again' }],
    leftOutTotal: 8,
    leftOut: [{ app: 'x' }],
  });
});

test('consumers are red only when overdue, and green only when none can be missing', () => {
  const [current, behind, overdue] = [{ state: 'current' }, { state: 'behind' }, { state: 'behind', overdue: true }];
  expect([current, behind, overdue].map(toneOfConsumer)).toEqual(['good', 'plain', 'bad']);
  const tone = (items, more) => toneOfConsumers({ items, total: items.length, current: 1, ...more });
  expect(tone([current])).toBe('good');
  expect(tone([current], { incomplete: ['n2 is silent'] })).toBe('warn');
  expect(tone([current, behind])).toBe('plain');
  expect(tone([current, overdue])).toBe('bad');
});

test('the overview is green only with two current answers that leave no doubt', () => {
  const calm = { data: { total: 0 }, error: null };
  const whole = {
    data: { leader: 'n1', unreachable: [], nodes: [{ id: 'n1', ready: true }], leases: {} },
    error: null,
  };
  const but = (answer, fields) => ({ ...answer, data: { ...answer.data, ...fields } });
  const faults = (answer, all) => [
    { error: null },
    { ...answer, error: new Error() },
    ...all.map((f) => but(answer, f)),
  ];
  expect(allIsWell(calm, whole)).toBe(true);
  const mistaken = (kind) => but(calm, { mistakes: { items: [{ kind }] } });
  expect(allIsWell(mistaken('refused'), whole), 'anybody can cause a refusal').toBe(true);
  expect(allIsWell(mistaken('namespace_name'), whole)).toBe(false);
  for (const problems of faults(calm, [{ total: 1 }, { unheard: ['n2'] }, { incomplete: ['too many'] }]))
    expect(allIsWell(problems, whole), JSON.stringify(problems)).toBe(false);
  const nodes = [{ nodes: [{ id: 'n1', ready: false }] }, { nodes: [{ id: 'n1', ready: true, diverged: true }] }];
  for (const cluster of faults(whole, [{ leader: '' }, { unreachable: ['n2'] }, { leases: { storm: true } }, ...nodes]))
    expect(allIsWell(calm, cluster), JSON.stringify(cluster)).toBe(false);
});

test("Chinese sentences keep people's own words, and leave unknown kinds to the English text", () => {
  const edit = {
    kind: 'override-set',
    ip: '127.0.0.1',
    cause: 'request',
    origin: { user: 'mei' },
    detail: 'weight 0.5 (weight, $1 (sic))',
  };
  expect(zh.event(edit)).toBe('手动调整（用户 mei）：权重 0.5（weight, $1 (sic)）');
  expect(zh.event({ ...edit, detail: 'enabled false (换盘)' })).toBe('已下线（用户 mei）：换盘');
  expect(zh.event({ ...edit, detail: 'weight 2, enabled false' })).toBe('已下线（用户 mei）：权重 2');
  expect(zh.event({ kind: 'evicted', cause: 'silence', silent: '1m2.5s' })).toBe('1 分 2.5 秒未收到心跳，已剔除');
  expect(zh.problem({ kind: 'degraded', serving: 1, lost: 3 })).toContain('4 个实例中有 3 个');
  expect(zh.event({ kind: 'override-cleared', ip: '127.0.0.1', cause: 'request', detail: 'enabled false' })).toBe(
    '取消调整：不再设为禁用',
  );
  expect(zh.problem({ kind: 'degraded', cause: 'below_minimum', serving: 1, minInstances: 3 })).toContain(
    '至少需要 3 个',
  );
  expect(zh.problem({ kind: 'down', cause: 'deregistered', gaps: 2, gapSeconds: 90 })).toContain('2 次，共 90 秒');
  const nearMiss = { service: 'a:2:b', differs: 'Dubbo version, Dubbo group' };
  expect(zh.problem({ kind: 'misdirected', cause: 'near_miss', nearMiss })).toMatch(/位于服务 a:2:b$/);
  const failover = { verdict: 'outage', cause: 'group_fallback', sources: ['public/SHOP'], mirror: 'west' };
  expect(zh.problem({ kind: 'no_failover', failover })).toMatch(/^无法故障转移：其分组.*public\/SHOP，不含镜像 west$/);
  expect(zh.change({ kind: 'outage', outage: { length: '1m40.2s' } })).toBe('已中断 1 分 40 秒');
  expect(zh.change({ kind: 'config', action: 'rollback', from: 41 })).toBe('回滚到版本 41');
  for (const text of [
    zh.event({ kind: 'constructor', cause: 'request' }),
    zh.event({ kind: 'evicted', cause: 'new' }),
    zh.problem({ kind: 'new' }),
    zh.problem({ kind: 'down', cause: 'new' }),
    zh.change({ kind: 'config', action: 'new' }),
    zh.change({ kind: 'rollout', counts: { new: 1 } }),
    zh.sentence('something new'),
  ])
    expect(text).toBeFalsy();
});

test('the lines for Spring follow the way in which it chooses a parser', () => {
  const of = (dataId, type) => springImport({ namespace: 'public', group: 'G', dataId }, type);
  expect(of('a:b.YML', 'text')).toEqual({ lines: ['spring.config.import=nacos:a:b.YML?group=G'], parses: true });
  expect(of('orders', 'text').lines).toHaveLength(1);
  expect(of('orders', 'json').lines[1]).toBe('spring.cloud.nacos.config.file-extension=json');
  expect([of('com.acme.orders', 'yaml').parses, of('orders', 'toml').parses]).toEqual([false, false]);
});
