// Chinese for the server's sentences. A function returns nothing for a kind that it does not know.
import type { Schemas } from '../../api/client';
import refusals from './refusals';
import standing from './standing';
import states from './states';

const table = (entries: Record<string, string>) => new Map(Object.entries(entries));

const kinds = table(states);

const fieldNames = table({
  ...states,
  namespace: '命名空间',
  group: '分组',
  name: '名称',
  port: '端口',
  app: '应用',
  metadata: '元数据',
  minInstances: '最少实例数',
  selector: '选择器',
  source: '来源',
});

/** A list of fields, each perhaps with values: "weight 1 -> 5, metadata". */
export const fields = (list: string) =>
  list
    .split(', ')
    .map((part) =>
      part
        .replace(/^\w+/, (name) => fieldNames.get(name) ?? name)
        .replace(
          / (unset|version|group)$/,
          (_, word: string) => ` ${{ unset: '已取消', version: '版本', group: '分组' }[word]}`,
        )
        .replace('->', '→')
        .replace(/true|false/g, (value) => (value === 'true' ? '是' : '否')),
    )
    .join('、')
    .replace(/启用 否(?! →)/, '禁用')
    .replace(/启用 是(?! →)/, '启用');

/** An event's detail ends with an operator's reason, which stays as it is. */
function detailOf(detail: string) {
  const [, list = detail, reason] = /^(.*?) \((.*)\)$/s.exec(detail) ?? [];
  return fields(list) + (reason ? `（${reason}）` : '');
}

/** A duration of the API, such as "1m30s". */
export const duration = (text: string) =>
  text.replace(/(ms|h|m|s)/g, (unit) => ` ${{ ms: '毫秒', h: '小时', m: '分', s: '秒' }[unit]} `).trim();

const span = (seconds: number) => (seconds < 120 ? `${seconds} 秒` : `${Math.round(seconds / 60)} 分钟`);

export function origin({ user, address, agent }: Schemas['Origin'] = {}) {
  const parts = [user && `用户 ${user}`, address && `来自 ${address}`, agent].filter(Boolean);
  return parts.length > 0 ? `（${parts.join('，')}）` : '';
}

const causes = table({
  request: '',
  beat: '收到心跳，',
  silence: '心跳中断，',
  probe: '根据探测结果，',
  connection: '连接结束，',
  'node-lost': '连接所在的节点失联，',
  expiry: '有效期已到，',
  deregistration: '随实例注销，',
});

/** The name of a standing drain. A reason that follows stays as it is. */
export const rule = (label: string) =>
  label.replace(
    /^(\S+) in (group|service) (\S+)/,
    (_, terms: string, scope: string, name: string) => `${fields(scope)} ${name} 中的 ${terms}`,
  );

/** An override's event without an address is that of a standing drain. */
export const isOfRule = ({ kind, ip }: Pick<Schemas['Event'], 'kind' | 'ip'>) => !ip && kind.startsWith('override-');

const listSwitches: [RegExp, string][] = [
  [/^borrows from (.+) instead of (.+)/, '回退来源从 $2 切换到 $1'],
  [/^borrows from (.+)/, '回退到 $1'],
  [/^no longer borrows from (.+)/, '不再回退到 $1'],
];

/** A switch by a fallback has no kind of its own, so it is known by its wording. */
export const switchOf = ({ kind, detail = '' }: Pick<Schemas['Event'], 'kind' | 'detail'>) =>
  kind === 'service-edited' && reworded(detail, listSwitches);

export function event({ kind, ip, cause, silent, origin: by, detail }: Schemas['Event']) {
  const why = silent ? `${duration(silent)}未收到心跳，` : kind === 'cleaned-up' ? '持续没有实例，' : causes.get(cause);
  if (!kinds.has(kind) || why === undefined) return;
  const who = cause === 'connection' || cause === 'node-lost' ? '' : origin(by);
  if (detail === 'instances changed by its link') return `实例已由链路同步${who}`;
  const switched = switchOf({ kind, detail });
  if (switched) return switched + (who && `，因为回退规则已变更${who}`);
  if (isOfRule({ kind, ip }))
    return `${why}${standing[kind === 'override-set' ? 'standing drain set' : 'standing drain ended']}${who}：${rule(detail ?? '')}`;
  if (kind === 'override-set' && /^[^(]*\benabled false/.test(detail ?? '')) {
    const rest = detailOf(detail!).replace(/^([^（]*?)(?:禁用、|、?禁用)/, '$1');
    return `${kinds.get('drained')}${who}${rest && `：${rest.replace(/^（(.*)）$/s, '$1')}`}`;
  }
  const ended = kind === 'override-cleared' ? '不再设为' : '';
  return why + kinds.get(kind) + who + (detail ? `：${ended}${detailOf(detail)}` : '');
}

const outages = table({
  deregistered: '最后一个实例已注销',
  disconnected: '最后一个实例未注销就断开了连接',
  expired: '最后一个实例停止了心跳',
  unhealthy: '最后一个实例变为不健康',
  disabled: '最后一个实例被下线或禁用',
  standing_drain: '没有可用实例',
  source_down: '自身没有可用实例，回退来源也失去了最后一个实例',
  mirror_empty: '本站点没有可用实例，另一集群的镜像中也已没有',
  borrowing_ended: '自身没有可用实例，且不再回退',
  restored: '恢复备份时移除了它的实例',
});

const lags = table({
  no_acknowledgement: '推送未被确认',
  postponed: '推送已推迟',
  refused: '订阅被拒绝',
  oversized: '列表过大',
  poll_due: '等待下次轮询',
  disconnected: '连接已断开',
  denied: '因凭据或权限被拒绝',
  resubscribing: '已重连，尚未重新订阅',
  keeps_old_list: '其 SDK 会忽略空列表',
  several_processes: '可能包含多个进程',
});

function whereOf(miss: Schemas['NearMiss']) {
  const values = table({ namespace: miss.namespace, group: miss.group, cluster: miss.cluster });
  const places = miss.differs
    .split(', ')
    .map((part) => (values.has(part) ? `${fields(part)} ${values.get(part)}` : `服务 ${miss.service}`));
  return `；它的实例位于${[...new Set(places)].join('、')}`;
}

export const sharedAddress = ({ total, address, hosts, dubbo }: Schemas['SharedAddress']) =>
  `${total} 台主机注册了 ${address}（${hosts.join('、')}）；请在每台主机上将 ${dubbo ? 'DUBBO_IP_TO_REGISTRY' : 'spring.cloud.nacos.discovery.ip'} 设为消费者可访问的地址，或设置元数据 rollcall.shared=true`;

export function failover(found: Schemas['Failover']) {
  const { verdict, cause = '', source, serving, mirror, sources = [], standingDrain, drainedIP } = found;
  const drain = standingDrain
    ? `下线规则 ${rule(standingDrain)}`
    : `本机房${drainedIP ? `对 ${drainedIP} ` : ''}的下线`;
  const lacks = `的回退来源是 ${sources.join('、')}，不含镜像 ${mirror}`;
  const why = table({
    no_fallback: `没有回退规则${mirror ? `，而镜像 ${mirror} 中有可用实例` : ''}`,
    namespace_fallback: `其命名空间${lacks}`,
    group_fallback: `其分组${lacks}`,
    mirror_drained: `镜像 ${mirror} 中的实例因${drain} 而不可用`,
    isolated: `镜像 ${mirror} 已通过${drain} 有意隔离`,
    no_source: `${sources.join('、')} 中没有可用实例`,
    same_addresses: `${source} 中只有与自有实例相同的地址`,
    other_clusters: `${source} 在调用方查询的集群中没有可用实例`,
  }).get(cause);
  if (cause) return why && `${verdict === 'outage' ? '无法故障转移' : `只能转移到已过时的镜像 ${source}`}：${why}`;
  const but = table({ stale_failover: '，但该镜像已过时', below_minimum: '，低于最少实例数' }).get(verdict) ?? '';
  return `可以故障转移到 ${source}，那里有 ${serving} 个可用实例${but}`;
}

export function problem(found: Schemas['Problem']) {
  const lost = found.failover && failover(found.failover);
  if (found.kind === 'no_failover') return lost;
  const text = (found.shared ? sharedAddress(found.shared) : ownProblem(found))?.concat(lost ? `；${lost}` : '');
  return text && text + (found.borrowedFrom ? `；已回退到 ${found.borrowedFrom}` : '');
}

function ownProblem({
  kind,
  cause,
  nearMiss,
  clusters,
  serving,
  lost = 0,
  minInstances,
  gaps,
  gapSeconds = 0,
  standingDrain,
}: Schemas['Problem']) {
  const held = standingDrain ? `；实例已按规则下线：${rule(standingDrain)}` : '';
  const where = held + (nearMiss ? whereOf(nearMiss) : '');
  if (cause === 'below_minimum') return `有 ${serving} 个可用实例，至少需要 ${minInstances} 个${where}`;
  if (gaps && outages.has(cause))
    return `已中断 ${gaps} 次，共 ${span(gapSeconds)}；最近一次：${outages.get(cause)}${where}`;
  if (kind === 'down' && outages.has(cause)) return outages.get(cause) + where;
  if (kind === 'degraded') return `${lost + serving} 个实例中有 ${lost} 个发生故障，且没有新实例接替`;
  if (kind === 'behind' && lags.has(cause)) return `消费者没有最新的实例列表：${lags.get(cause)}`;
  if (kind !== 'misdirected') return;
  if (cause === 'denied') return '消费者被拒绝：凭据错误或缺少权限';
  if (cause === 'refused') return '消费者被拒绝：节点内存不足';
  if (cause === 'near_miss') return `消费者${clusters ? `查询集群 ${clusters}，` : ''}获取不到任何实例${where}`;
}

const writes = table({
  publish: '发布',
  delete: '删除',
  rollback: '回滚',
  promote: '全量发布',
  restore: '恢复',
  clone: '克隆',
});

const writeCounts = (counts: Record<string, number>) =>
  Object.entries(counts)
    .map(([action, n]) => `${writes.get(action) ?? action} ${n} 项`)
    .join('，');

function configChange({ action = '', revision, from, gray, author, reason, counts }: Schemas['Change']) {
  const single = table({
    publish: `发布为版本 ${revision}`,
    create: '已创建',
    update: '已更新',
    delete: '已删除',
    rollback: `回滚到版本 ${from}`,
    promote: `由灰度版本 ${from} 全量发布`,
    restore: `从版本 ${from} 恢复`,
    clone: `克隆自版本 ${from}`,
  }).get(action);
  const what = counts ? writeCounts(counts) : single;
  return (
    what && `${gray ? `灰度内容 ${gray} ` : ''}${what}${author ? `（${author}）` : ''}${reason ? `：${reason}` : ''}`
  );
}

function outage({ length, ended, deleted, cause = '' }: Schemas['Outage']) {
  const why = outages.has(cause) ? `：${outages.get(cause)}` : '';
  return `${ended ? '中断' : '已中断'} ${duration(length.replace(/\.\d+/, ''))}${deleted ? '，直至服务被删除' : ''}${why}`;
}

/** A line of the timeline that is not one event. */
export function change(line: Schemas['Change']) {
  const { kind, action = '', counts, partial, began, time } = line;
  if (line.outage) return outage(line.outage);
  if (kind === 'config' || kind === 'mcp' || kind === 'agent') return configChange(line);
  if (kind === 'member') return kinds.has(action) && `成员状态变为：${kinds.get(action)}`;
  if (!counts || !Object.keys(counts).every((name) => kinds.has(name))) return;
  const parts = [...kinds].filter(([name]) => counts[name]).map(([name, word]) => `${word} ${counts[name]} 次`);
  const seconds = began ? Math.round((Date.parse(time) - Date.parse(began)) / 1000) : 0;
  return `${partial ? '至少' : ''}${parts.join('，')}${seconds > 0 ? `，历时 ${span(seconds)}` : ''}`;
}

export const switches = table({
  check: '将失联的实例标记为不健康并剔除，同时探测持久实例。',
  clientBeatInterval: '未自行设置间隔的实例的心跳间隔（毫秒）。达到 15000 时，实例会在两次心跳之间从列表中消失。',
  defaultCacheMillis: '客户端可以沿用一份实例列表的时长（毫秒）。',
  defaultInstanceEphemeral: '未指明类型的 Nacos 注册视为临时实例。',
  defaultPushCacheMillis: '接收推送的客户端可以沿用一份实例列表的时长（毫秒）。',
  expireInstance: '实例超过删除超时后将其剔除。',
  healthCheckTimes: '连续多少次相同的探测结果才会改变实例的健康状态。',
  lightBeatEnabled: '允许客户端发送不带实例信息的心跳。',
  pushEnabled: '通过 UDP 和 gRPC 向订阅者推送变更。关闭后，gRPC 消费者收不到新的列表。',
});

/** These have no fields beside them, so they are known by their wording. */
const patterns: [RegExp, string][] = [
  [/^you are not logged in$/, '你尚未登录。'],
  [/^missing or wrong user name or password$/, '用户名或密码错误。'],
  [
    /^Without a login, a browser\b.*--external-url.*/,
    '未登录时，浏览器只能通过 IP 地址或节点已知的名称访问此集群。请登录，或在各节点上将 --external-url（ROLLCALL_EXTERNAL_URL）设为地址栏中的 URL。',
  ],
  [/^deleting namespace (\S+) drops these drafts: /, '删除命名空间 $1 将丢弃以下草稿：'],
  [/^deleting namespace (\S+) erases the histories of [a-z ]+: /, '删除命名空间 $1 将清除以下已删除配置的历史版本：'],
  [/^deleting namespace (\S+) ends these permissions: /, '删除命名空间 $1 将撤销以下权限：'],
  [/^deleting namespace (\S+) revokes these API tokens: /, '删除命名空间 $1 将吊销以下 API 令牌：'],
  [/^deleting namespace (\S+) takes it out of these API tokens: /, '删除命名空间 $1 会将其从以下 API 令牌中移除：'],
  [
    /^deleting namespace (\S+) takes it out of the fallbacks of: /,
    '删除命名空间 $1 会将其从以下回退规则的来源中移除：',
  ],
  [
    /^namespace has dependents: (.*)\. To delete it all the same.*/,
    '命名空间仍有依赖项：$1。请重新打开此对话框并确认。',
  ],
  [
    /^finish the upgrade of all members, or first remove what would outlive the namespace: /,
    '请先完成所有成员的升级，或先移除以下不会随命名空间删除的内容：',
  ],
  [/^no application (.+) is known in namespace (\S+)$/, '命名空间 $2 中没有已知的应用 $1'],
  [/^no client listens to (\S+), so there is none to choose$/, '没有客户端监听 $1，无法选择'],
  [/^no listener of (\S+) can be chosen.*/, '$1 没有可选的监听者：它们已使用其他灰度内容、没有 IP 地址或已断开连接'],
  [
    /^no address can leave the beta while (.*) does not respond.*/,
    '$1 无响应，看不到其监听者，因此不能从 beta 中移除地址',
  ],
  [
    /^(\d+) addresses do not fit into a rule of (\d+) KiB.*/,
    '$1 个地址超出规则的 $2 KiB 上限：请缩小比例，或按标签选择',
  ],
  [
    /^a share of (\S+) would reach every listener that it can \((\d+)\).*/,
    '选择 $1 会覆盖全部 $2 个可选监听者，起不到灰度验证的作用',
  ],
  [/^(\S+) of (.+?) is (?:available|served) again: /, '$2 的 $1 已重新可用：'],
  [
    /^(\S+) of (.+?) is (?:available: it comes from a fallback to|served: it is borrowed from) (.+), so.*/,
    '$2 的 $1 仍然可用：它来自回退来源 $3，请在来源处下线',
  ],
  [/^(\S+) of (.+?) is (?:available|served): .*/, '$2 的 $1 仍然可用：它已注册且已启用'],
  [
    /^the list is empty for (\d+) of the consumers.*/,
    '$1 个消费者的列表为空或没有可用实例，其 SDK（Go、Python、Node.js 或 Rust）默认忽略这样的列表并继续调用原有的实例：请先启动另一个实例',
  ],
  [
    /^(?:No instance is available|Nothing serves) in (?:the|some) service, or in one of its clusters.*/,
    '部分消费者的列表为空，或其中没有可用实例。开启了 namingPushEmptyProtection 的 Java SDK 和开启了 ProtectEmpty 的 rollcall 客户端会继续调用原有的实例，节点无法感知。',
  ],
  [/^No such instance is known at (.+): check.*/, '未找到实例 $1：请检查地址和集群。'],
  [/^No such instance is known.*/, '未找到该实例，因此传播检查涵盖了迄今的全部变更。'],
  [
    /^Several processes may hide behind (\d+) of the pollers[^:]*/,
    '$1 个轮询客户端可能包含多个进程，轮询较晚的进程仍缓存着旧列表',
  ],
  [
    /^Go and Python clients that do not subscribe: (\d+).*/,
    '$1 个 Go 或 Python 客户端未订阅该服务。若未设置 NotLoadCacheAtStart 或 load_cache_at_start(False)，它们可能仍在使用磁盘缓存中的列表。',
  ],
  [/^Clients that are reconnecting may be missing[^:]*: /, '可能遗漏正在重连的客户端，因为以下成员断开的连接过多：'],
  [/^the service or its consumers changed during the last look$/, '服务或其消费者在上次检查期间发生了变化'],
  [
    /^The list is empty for some consumers.*/,
    '部分消费者的列表为空，或其中没有可用实例。Go、Python、Node.js、Rust SDK 以及开启了 namingPushEmptyProtection 的 Java SDK 可能确认这样的列表，却继续调用原有的实例。',
  ],
  [
    /^This service does not exist, and nobody asks for it.*/,
    '该服务不存在，也没有消费者查询它：请检查名称、分组和命名空间。',
  ],
  [
    /^This service does not exist: check.*/,
    '该服务不存在：请检查名称、分组和命名空间。开启了空列表保护的客户端可能仍在调用原有的实例。',
  ],
  [/^the clients of (.+) are not known: .*/, '无法得知 $1 上的客户端：节点无响应'],
  [/^the clients could not be counted$/, '无法统计客户端'],
  [/^(\S+) has more clients than it can report$/, '$1 的客户端过多，无法全部上报'],
  [/^(\S+) is not ready, so its lists may be old$/, '$1 未就绪，其列表可能已过时'],
  [
    /^(\S+) restarted (\S+) ago, and its consumers may need another (\S+) to come back$/,
    '$1 于 $2 前重启，其消费者可能还需 $3 才能重连',
  ],
  [
    /^(\S+) has left the cluster, and its consumers may need another (\S+) to come back$/,
    '$1 已离开集群，其消费者可能还需 $2 才能重连',
  ],
  [
    /^(\S+) does not respond, and its consumers may need another (\S+) to come back$/,
    '$1 无响应，其消费者可能还需 $2 才能重连',
  ],
  [
    /^(\S+) has had more consumers than it can remember within the last (\S+)$/,
    '$1 在最近 $2 内的消费者过多，无法全部记录',
  ],
  [/^(\S+) has more of these consumers than it can list$/, '$1 上的此类消费者过多，无法全部列出'],
  [/^(\S+) has not applied the change yet$/, '$1 尚未应用此变更'],
  [/^configurations are left out: /, '未包含配置：'],
  [
    /^(.+) goes on serving, because the rule holds its Dubbo interfaces but not its application: .+$/,
    '$1 仍然可用，因为该规则只下线了它的 Dubbo 接口，而没有下线它的应用：请不要指定服务，并按网段或 -Ddubbo.labels=KEY=VALUE 设置的标签选择',
  ],
  [/^clients at (.+) are refused for their credentials.*/, '以下客户端因凭据或权限被拒绝，仍在使用原有内容：$1'],
  [/^(\S+) does not respond, and may have listeners$/, '$1 无响应，其上可能还有监听者'],
  [/^(.+) in namespace (\S+) would fall below its minimum of (\d+)\.$/, '命名空间 $2 中的 $1 将低于其最少实例数 $3。'],
  [
    /^(.+) in namespace (\S+) would fall back to the stale mirror (.+)\.$/,
    '命名空间 $2 中的 $1 将回退到已过时的镜像 $3。',
  ],
  [/^(.+) in namespace (\S+) would fail over to (\S+)\.$/, '命名空间 $2 中的 $1 将故障转移到 $3。'],
  [/^(.+) in namespace (\S+) would have no available instance\.$/, '命名空间 $2 中的 $1 将没有可用实例。'],
  [
    /^(.+) in namespace (\S+) would have no available instance in cluster (.+)\.$/,
    '命名空间 $2 中的 $1 在集群 $3 中将没有可用实例。',
  ],
  [
    /^(.+) in namespace (\S+) would have no available instance, and may have.*/,
    '命名空间 $2 中的 $1 将没有可用实例，且可能存在无法统计的消费者。',
  ],
  [/^It is unknown whether all services stay available: /, '无法确定所有服务是否仍然可用：'],
  [/^No instance matches the selector\.$/, '没有实例匹配该选择器。'],
  [/^consumers get an instance that the selector matches$/, '消费者仍能获取到匹配该选择器的实例'],
  [/^the standing drain .* is in force$/, '该下线规则仍在生效'],
  [/^the standing drain .* or was never set$/, '该下线规则未生效：已被解除、已过期或从未设置'],
  [/^the standing drain .* during the (?:propagation check|wait)$/, '该下线规则在传播检查期间被解除后又重新设置'],
  [
    /^(\S+) has no drain of its own now, .*? standing drain (.*) ends$/,
    '$1 自身的下线已解除，但在下线规则 $2 解除之前不会获得流量',
  ],
  [
    /^(.+) may not change all that this standing drain can cover, (.+): narrow.*/,
    '$1 无权修改该下线规则可能涵盖的全部服务（$2）：请限定分组或服务，或联系管理员',
  ],
  [
    /.*service (?:falls back to|is borrowed from) (.+) by a (?:rule|fallback).*/,
    '该服务回退到 $1，没有可删除的自有内容',
  ],
  [
    /^(\S+) (?:comes from a fallback to|is borrowed from) namespace (\S+), group (.+): change it there$/,
    '$1 来自回退来源 $2 / $3：请在来源处修改',
  ],
  [
    /^Link (\S+) was left out: .*/,
    '已跳过链路 $1：对端集群早已停止读取，且无响应或没有对应的镜像。对端仍在运行的消费者可能继续调用原有实例。',
  ],
  [
    /^The mirror there is empty.*/,
    '对端集群已停止读取，其镜像为空：请在对端运行 rollcall doctor 并修复链路。对端的消费者按当前列表判断；忽略空列表的消费者可能仍在调用原有实例。',
  ],
  [
    /^(.+); that cluster has stopped reading but.*(--ignore .+)$/,
    '$1；对端集群已停止读取，但可能仍有消费者：请修复，或用 $2 跳过',
  ],
  [/^(.+) is also registered in the other site.*/, '$1 也注册在另一个站点，仍然可用：请在两个站点都下线'],
  [/^(.+) is only the bridge's copy.*/, '$1 只是桥接的副本，Nacos 的消费者仍在调用它：请在 Nacos 中下线原实例'],
  [
    /^A bridge connects this namespace with Nacos.*/,
    '该命名空间通过桥接与 Nacos 相连，传播检查不涵盖 Nacos 的消费者。它们约在两轮同步后收到变更；若桥接已停止，则需数分钟。同时注册在 Nacos 的提供者必须在 Nacos 中下线。',
  ],
  [/^the change affects services that you may not read$/, '此变更会影响您无权读取的服务'],
  [/^the list does not count those behind link (\S+)$/, '列表未计入链路 $1 对端的消费者'],
  [/^the plan does not count those behind link (\S+)$/, '预览未计入链路 $1 对端的消费者'],
  [/^the change has not reached the mirror there yet$/, '变更尚未到达对端的镜像'],
  [/^consumers there can still call the instances$/, '对端的消费者仍可能调用这些实例'],
  [/^the first copy is under way$/, '正在进行首次复制'],
  [/.*namespace (\S+) is a mirror, and takes no writes.*/, '命名空间 $1 是镜像，只能下线实例：请在来源集群中修改'],
  [/^the fallback of (.+) has the sources (.+), not (.+)/, '$1 的回退来源现为 $2，而不是 $3'],
];

function reworded(text: string, wordings: typeof patterns) {
  const [pattern, chinese = ''] = wordings.find(([known]) => known.test(text)) ?? [];
  return pattern && text.replace(pattern, chinese);
}

export function sentence(text: string): string | undefined {
  const [, link, remote = ''] = /^link (\S+): (.*)/s.exec(text) ?? [];
  if (link) return `链路 ${link}：${sentence(remote) ?? remote}`;
  const [, borrowed] =
    /^(?:instances of a fallback|borrowed instances) match and [a-z ]+: (.*); a standing drain/.exec(text) ?? [];
  if (borrowed) {
    const named = borrowed
      .replace(/(\S+) of (.+?) from ([^,]+)/g, '$2 的 $1（来自 $3）')
      .replace(/not shown$/, '个未显示');
    return `匹配的回退实例仍然可用：${named}；下线规则只作用于自有实例，请在来源处下线`;
  }
  const [, field = '', value, reason = ''] = /^(\w+) "(.*)": (.*)$/.exec(text) ?? [];
  const refusal = reworded(reason, refusals);
  return refusal ? `${fields(field)}“${value}”：${refusal}` : reworded(text, patterns);
}
