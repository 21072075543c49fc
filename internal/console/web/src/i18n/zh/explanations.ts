// Chinese for the answers of /explain. What has an unknown verdict or check keeps its English text.
import type { Schemas } from '../../api/client';
import { mistakeInChinese } from './mistakes';
import { duration, event, failover, fields, origin, rule, sharedAddress } from './sentences';
import states from './states';

type Answer = Schemas['Explanation'];

export interface Question {
  service: string;
  ip: string;
  port?: number;
  clusters?: string;
}

const timeOf = (time: string) => new Date(time).toLocaleString('zh-CN', { hourCycle: 'h23' });

const addressOf = ({ ip, port }: Pick<Question, 'ip' | 'port'>) =>
  !port ? ip : /^[^[].*:/.test(ip) ? `[${ip}]:${port}` : `${ip}:${port}`;

const dated = (found?: Schemas['Event']) => (found ? `：${event(found) ?? found.summary}，${timeOf(found.time)}` : '');

const askedFor = ({ clusters }: Question) => (clusters ? `集群 ${clusters}` : '全部集群');

function overrideOf({ weight, enabled, metadata, reason, author, until }: Schemas['Override']) {
  const values = [
    weight !== undefined && `权重 ${weight}`,
    enabled !== undefined && (enabled ? '启用' : '禁用'),
    metadata && '元数据',
  ];
  const terms = [author && `操作人 ${author}`, until ? `有效至 ${timeOf(until)}` : '长期有效'];
  return `${values.filter(Boolean).join('、')}${reason ? `（${reason}）` : ''}，${terms.filter(Boolean).join('，')}`;
}

/** The fact about standing drains. For a whole service it has no fields beside it, so it is known by its wording. */
const rulesOf = (detail = '') =>
  detail.replace(
    /(.+?), by ([^,]+), (?:without a time limit|for another (\w+))(; and |$)/gs,
    (_, label: string, author: string, left: string | undefined, more: string) =>
      `${rule(label)}，操作人 ${author}，${left ? `剩余 ${duration(left)}` : '长期有效'}${more && '；'}`,
  );

function healthOf({ instance, events }: Answer, english = '') {
  if (instance?.healthy) return '健康';
  if (instance?.link) return '在另一集群中不健康';
  if (english.includes('nothing probes it'))
    return '不健康，且没有探测（由 PUT /nacos/v1/ns/health 或重新注册设置健康状态）';
  const last = events.find(({ kind }) => ['unhealthy', 'registered', 'updated', 'recovered'].includes(kind));
  return last?.kind === 'unhealthy' ? dated(last).slice(1) : '不健康';
}

function probeOf({ type, target, at, error }: Schemas['Probe']) {
  const cause = error && ((states as Record<string, string>)[error] ?? error);
  return `${type} 探测 ${target}${!at ? ' 尚无结果' : cause ? ` 失败：${cause}` : ' 通过'}`;
}

/** The counts of a whole service, and the threshold, are the number with which the detail begins. */
const figureOf = ({ facts }: Answer, name: string) =>
  /^[\d.]+/.exec(facts.find(({ check }) => check === name)?.detail ?? '')?.[0];

function hintOf({ nearMisses: [miss] }: Answer) {
  if (!miss) return '';
  const instance = miss.ip ? ` 的集群 ${miss.cluster} 中有 ${addressOf(miss)}` : ' 存在';
  return `；${miss.namespace} / ${miss.group} / ${miss.service}${instance}（${fields(miss.differs)}不同）`;
}

const reconnectedOf = ({ facts }: Answer) =>
  facts.some(({ check }) => check === 'connection')
    ? '该地址已连接，但尚未重新注册。若持续超过一分钟，请在应用日志中查找被拒绝的请求并重启应用；Python 应用请参阅 docs/python.md。'
    : '';

function instanceSummary(answer: Answer, instance: Schemas['Instance'], question: Question) {
  const { verdict, override, summary } = answer;
  const health = healthOf(answer, summary);
  const adjusted = override && `手动调整为${overrideOf(override)}`;
  const edited = (field: string) => instance.edited?.includes(field);
  const weightless =
    override?.weight === 0 ? `已${adjusted}` : edited('weight') ? '权重已通过 Nacos API 更新为 0' : '权重为 0';
  const what = new Map([
    ['other-cluster', `不会返回：它在集群 ${instance.cluster}，而调用方查询的是${askedFor(question)}`],
    [
      'standing-drain',
      `不会返回，它已按规则下线：${rulesOf(answer.facts.find(({ check }) => check === verdict)?.detail)}`,
    ],
    ['failed-over', '不会返回：它不健康或权重为 0'],
    ['overridden', `不会返回：已${adjusted}`],
    [
      'disabled',
      `不会返回：${instance.link ? '它在另一集群中被下线或禁用' : edited('enabled') ? '它已通过 Nacos API 被禁用' : '它注册时设置了 enabled=false'}`,
    ],
    ['unhealthy', `不会返回：${health}；而调用方只查询健康实例`],
    [
      'zero-weight',
      instance.ignoresWeight
        ? `会返回，且仍会收到调用，尽管${weightless}。Dubbo 不遵循权重，只有下线才能停止对它的调用`
        : `会返回，但客户端不会向它发送流量：${weightless}`,
    ],
    ['protected', `会作为健康实例返回，因为已达到保护阈值；实际状态：${health}`],
    ['marked-unhealthy', `会返回，但多数客户端会跳过它：${health}`],
    ['returned', `会返回：${adjusted ? `已${adjusted}` : `它健康且已启用，权重为 ${instance.weight}`}`],
  ]).get(verdict);
  const probe = !instance.healthy && instance.probe?.error ? `${probeOf(instance.probe)}。` : '';
  return what && `${addressOf(instance)} ${what}。${probe}`;
}

const sourceOf = ({ facts }: Answer) =>
  facts.find(({ check }) => check === 'fallback')?.detail.split('borrowed from ')[1];

/** The answer about a borrowed instance has no record of it, so only the outcomes of its checks are known. */
const isLent = (answer: Answer, { ip }: Question) =>
  ip && !answer.instance && sourceOf(answer) && answer.facts[2]?.check === 'fallback';

const lentChecks: Record<string, [failed: string, passed: string]> = {
  instance: ['未注册', '已在来源处注册'],
  cluster: ['不在调用方查询的集群中', '在调用方查询的集群中'],
  enabled: ['已禁用', '已启用'],
  healthy: ['不健康', '健康'],
};

function summaryOf(answer: Answer, question: Question) {
  const { verdict, instance, events } = answer;
  const { service, ip } = question;
  if (instance) return instanceSummary(answer, instance, question);
  if (isLent(answer, question)) {
    const failed = answer.facts
      .filter(({ ok }) => !ok)
      .map(({ check }) => (check === 'standing-drain' ? '下线规则' : fields(check)));
    return `${addressOf(question)} ${answer.returned ? '会' : '不会'}返回${failed.length > 0 ? `；未通过的检查：${failed.join('、')}` : ''}。`;
  }
  const removals = ['service-deleted', 'cleaned-up', ...(ip ? ['evicted', 'deregistered', 'disconnected'] : [])];
  const hint = hintOf(answer);
  switch (verdict) {
    case 'forbidden':
      return `不会返回 ${service} 的任何内容：调用方没有读取权限。`;
    case 'unknown-service':
      return `服务 ${service} 不存在${hint}。`;
    case 'unknown-instance':
      return `${addressOf(question)} 未在 ${service} 中注册${hint || '，该服务最近的事件中也没有它被移除的记录'}。`;
    case 'gone':
      return `${ip ? addressOf(question) : service} 已不存在${dated(events.find(({ kind }) => removals.includes(kind)))}${hint}。${reconnectedOf(answer)}`;
  }
  const [found, disabled, unhealthy] = ['cluster', 'enabled', 'healthy'].map((check) => figureOf(answer, check));
  if (!['returned', 'protected', 'empty'].includes(verdict) || !found || !disabled || !unhealthy) return;
  const counts = `${askedFor(question)}中共 ${found} 个，其中 ${disabled} 个已禁用，${unhealthy} 个不健康`;
  return `${service} ${answer.returned ? '会返回实例' : '不会返回任何实例'}：${counts}${hint}。`;
}

const owners = { session: '由 gRPC 连接维持', lease: '由心跳维持', persistent: '持久实例' };

/** A value, and the client's own if an override or an edit hides it. */
function valueOf(instance: Schemas['Instance'], field: 'weight' | 'enabled') {
  const spell = (value: number | boolean) => (value === true ? '已启用' : value === false ? '已禁用' : value);
  const { override, registered, edited } = instance;
  if (override?.[field] !== undefined && registered && registered[field] !== instance[field])
    return `${spell(instance[field])}（手动调整；调整前为 ${spell(registered[field])}）`;
  return `${spell(instance[field])}${edited?.includes(field) ? '（经 Nacos API 更新）' : ''}`;
}

function mirrorOf(detail: string) {
  const [, namespace, link, state = '', kept, age] =
    /^mirror (\S+) comes from link (\S+), and is (\w+)(?:, kept until (\S+Z))?(?:.* (\S+) ago)?/.exec(detail) ?? [];
  return link
    ? `镜像 ${namespace} 来自链路 ${link}，${fields(state)}${kept ? `，保留至 ${kept}` : ''}${age ? `；最近同步于 ${duration(age)}前` : ''}`
    : detail;
}

function detailOf({ check, ok, detail }: Schemas['Fact'], answer: Answer, question: Question) {
  const { instance, override } = answer;
  const figure = figureOf(answer, check);
  if (isLent(answer, question) && lentChecks[check]) return lentChecks[check][Number(ok)];
  switch (check) {
    case 'fallback':
      if (!sourceOf(answer)) return ok ? '自有实例可用，因此不回退' : '回退来源中也没有可用实例';
      return `没有可用的自有实例，因此回退到 ${sourceOf(answer)}`;
    case 'failover':
      return answer.failover && failover(answer.failover);
    case 'mirror':
      return mirrorOf(detail);
    case 'permission':
      return `调用方${ok ? '可以' : '无权'}读取 ${question.service}`;
    case 'service':
      return `${question.service} ${ok ? `存在，实例数：${/\d+$/.exec(detail)?.[0] ?? '–'}` : '不存在'}`;
    case 'instance':
      if (!instance) return `${addressOf(question)} 未注册`;
      if (instance.link) return `由链路 ${instance.link} 从另一集群复制而来`;
      return (
        (answer.awaited ? '在重连窗口内保留' : owners[instance.owner]) +
        (instance.registeredAt ? `，注册于 ${timeOf(instance.registeredAt)}${origin(instance.origin)}` : '')
      );
    case 'cluster':
      return instance
        ? `位于 ${instance.cluster}；调用方查询${askedFor(question)}`
        : figure && `${askedFor(question)}中有 ${figure} 个`;
    case 'enabled':
      // This check is about the value beneath a standing drain.
      return instance ? valueOf({ ...instance, enabled: ok }, check) : figure && `${figure} 个已禁用`;
    case 'standing-drain': {
      const [, count, rules] = /^(\d+) (?:excluded|held) by (.*)/s.exec(detail) ?? [];
      return count ? `${count} 个已按规则下线：${rulesOf(rules)}` : rulesOf(detail);
    }
    case 'healthy':
      if (detail.endsWith('its client is connected')) return '健康，仅表示其客户端保持连接';
      return instance ? healthOf(answer, detail) : figure && `${figure} 个不健康`;
    case 'weight':
      return instance && valueOf(instance, check);
    case 'threshold':
      return figure && `${figure}，${ok ? '未生效' : '已达到：不健康的实例会作为健康实例返回'}`;
    case 'probe':
      return instance?.probe && probeOf(instance.probe);
    case 'override':
      return override && overrideOf(override);
    case 'connection': {
      const [, client, node, age] =
        /^(.*) has been connected to (\S+) for (\S+) without an instance;/.exec(detail) ?? [];
      return client && `${client} 已连接到 ${node} ${age}，但没有注册任何实例；也可能是该主机上的其他进程`;
    }
    case 'registration': {
      const [, client, name, ended] = /^(.*) has read the configuration (\S+), (and disconnected)?/.exec(detail) ?? [];
      const rest = ended
        ? '但在监听之前就断开了连接；请检查它的日志和 spring.cloud.nacos.discovery.server-addr'
        : '但没有注册该服务；如果它已启动完毕，请检查 spring-boot-starter-web 及内嵌服务器、Spring Cloud Alibaba 与 Spring Boot 的版本是否匹配，以及 spring.cloud.nacos.discovery.namespace 和 .group';
      const ofOtherSdk = '但没有注册该服务；请检查它的日志，以及它注册时使用的命名空间和分组';
      return client && `${client} 读取过配置 ${name}，${detail.endsWith('registers in') ? ofOtherSdk : rest}`;
    }
    case 'frameworks': {
      const [, count, address] = /^(\d+) of Dubbo, such as (\S+),/.exec(detail) ?? [];
      return (
        count &&
        `${count} 个 Dubbo 实例（如 ${address}）也会被 Spring Cloud 消费者调用；请为 Dubbo 的提供者和消费者使用另一个分组，例如在 dubbo.registry.address 中加上 group=DUBBO`
      );
    }
    case 'edit': {
      const [, list, ago, who, left] =
        /^(.*), last changed (\S+) ago(.*?)(?:; it applies if the instance returns within (\S+))?$/.exec(detail) ?? [];
      const [, user, address] = /^(?: by (\S+))?(?: from (\S+))?/.exec(who ?? '') ?? [];
      return (
        list &&
        `${fields(list)}，最后修改于 ${ago} 前${origin({ user, address })}${left ? `；实例在 ${left} 内恢复则继续生效` : ''}`
      );
    }
  }
}

const awaitedOf = ({ address, left }: Schemas['Awaited']) =>
  `${address} 的连接已断开，仅在等待重连${left ? `，还会保留约 ${duration(left)}` : ''}`;

/** The facts from the members' evidence have their fields in lists of the same order. */
function evidenceOf(fact: Schemas['Fact'], { facts, refused, claims, shared, awaited }: Answer) {
  const at = facts.filter(({ check }) => check === fact.check).indexOf(fact);
  const client = ({ address, via }: { address: string; via?: string }) => (via ? `${address}（经由 ${via}）` : address);
  const [mistake, claim, address, waiting] = [refused?.[at], claims?.[at], shared?.[at], awaited?.[at]];
  switch (fact.check) {
    case 'refused': {
      const words = mistake && mistakeInChinese(mistake);
      return words && `${[mistake.app, client(mistake)].filter(Boolean).join(' ')} ${words.summary}；${words.advice}`;
    }
    case 'claim':
      return claim && `${client(claim)}，${claim.agent ?? ''}${claim.shown ? '' : '；排在更新的注册之后'}`;
    case 'address':
      return address && sharedAddress(address);
    case 'reconnect':
      return waiting && awaitedOf(waiting);
  }
}

export const explanationInChinese = (answer: Answer, question: Question) => ({
  summary:
    summaryOf(answer, question)?.concat(
      sourceOf(answer) ? `已回退到 ${sourceOf(answer)}。` : '',
      answer.facts.some(({ check }) => check === 'frameworks') ? '该服务混有 Dubbo 和 Spring Cloud 的实例。' : '',
      ...(answer.shared ?? [])
        .slice(0, 1)
        .map(({ total, address }) => `${total} 台主机注册了 ${address}，它不可能指向所有这些主机。`),
      ...(answer.awaited ?? []).slice(0, 1).map((first) => `${awaitedOf(first)}。`),
      ...answer.facts.filter(({ check }) => check === 'mirror').map(({ detail }) => `${mirrorOf(detail)}。`),
    ) || answer.summary,
  facts: answer.facts.map((fact) => ({
    ...fact,
    detail: evidenceOf(fact, answer) || detailOf(fact, answer, question) || fact.detail,
  })),
});
