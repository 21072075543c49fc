// Chinese for the mistakes of clients. What has an unknown kind or cause keeps its English text.
import type { Schemas } from '../../api/client';

type Mistake = Schemas['Mistake'];

const actions = {
  register: '注册服务',
  discover: '查询服务',
  read_config: '读取配置',
  write_config: '修改配置',
  login: '登录',
  connect: '连接',
};

const dubboRegistry = 'dubbo.registry.address';
const dubboConfigs = `${dubboRegistry}（以及已设置的 dubbo.config-center.address 和 dubbo.metadata-report.address）`;

const settings = new Map([
  ['namespace', 'spring.cloud.nacos.config.namespace'],
  [
    'group',
    '分组（spring.config.import 中的 group= 优先于 spring.cloud.nacos.config.group；未导入的配置在 shared-configs 或 extension-configs 中有自己的 group）',
  ],
  ['name', 'spring.config.import 中的名称或 spring.cloud.nacos.config.name'],
  ['extension', 'spring.config.import 中的扩展名或 spring.cloud.nacos.config.file-extension'],
]);

const parts = new Map([
  ['namespace', '它请求的命名空间'],
  ['group', '它请求的分组'],
  ['name', '它请求的名称'],
  ['extension', '它请求的扩展名'],
]);

const label = (group = '', name = '') => (group === 'DEFAULT_GROUP' ? name : `${group}@@${name}`);

function refusal({ cause, action, user, namespace, group, name, dubbo, otherSdk }: Mistake) {
  const isConfig = action.endsWith('_config');
  const right = action === 'register' || action === 'write_config' ? 'w' : 'r';
  const address = isConfig ? dubboConfigs : dubboRegistry;
  const ownCredentials = otherSdk
    ? 'SDK 选项中的用户名和密码'
    : 'spring.cloud.nacos.username 和 spring.cloud.nacos.password';
  const credentials = dubbo ? `${address} 中的 username= 和 password=` : ownCredentials;
  const springPlace = isConfig
    ? `spring.cloud.nacos.config.namespace 或${settings.get('group')}`
    : 'spring.cloud.nacos.discovery.namespace 或 spring.cloud.nacos.discovery.group';
  const ownPlace = otherSdk ? '它请求的命名空间或分组' : springPlace;
  const place = dubbo ? `${address} 中的 namespace= 或 group=` : ownPlace;
  const restart = '请重启应用使其重新登录（如果密码已更改，请使用新密码），或为它提供有效的令牌或访问密钥';
  return new Map([
    ['no_credentials', ['它没有发送凭据', `请设置 ${credentials}`]],
    ['login_refused', [user ? `它以 ${user} 登录时被拒绝` : '它的登录被拒绝', `请更正 ${credentials}，或创建该账号`]],
    ['bad_credentials', ['它的凭据未被接受', restart]],
    ['expired', ['它的令牌已过期且没有续期', restart]],
    ['plain_text', ['它使用明文，而该端口要求 TLS', '请为它配置 https:// 地址和 CA，并在 SDK 中为 gRPC 启用 TLS']],
    ['clock', ['它的签名已过期', '请同步客户端的时钟']],
    [
      'forbidden',
      [
        `账号 ${user} 缺少对 ${namespace}:${group}:${isConfig ? 'config' : 'naming'}/${name} 的 ${right} 权限`,
        `请用 rollcall accounts grant 添加权限，或更正 ${place}`,
      ],
    ],
  ]).get(cause ?? '');
}

/** What the client does, and what to change. */
export function mistakeInChinese(mistake: Mistake): Pick<Mistake, 'summary' | 'advice'> {
  const { kind, action, namespace, group, name, more, last, nearMiss, meantNamespace, dubbo, otherSdk } = mistake;
  if (kind === 'unwatched')
    return {
      summary: `读取过配置 ${label(group, name)}，但没有监听它，因此收不到变更`,
      advice: otherSdk
        ? '请为它添加监听器'
        : '请从 spring.config.import 中去掉 refreshEnabled=false，去掉 spring.cloud.nacos.config.refresh-enabled=false，或让每个 CommandLineRunner 都能返回；未导入的配置需要在 shared-configs 或 extension-configs 中设置 refresh: true',
    };
  const absent = `${last ? '读取' : '监听'}的配置 ${label(group, name)} 在命名空间 ${namespace} 中不存在`;
  if (meantNamespace)
    return {
      summary: `${absent}。“${namespace}”是命名空间 ${meantNamespace} 的名称，而命令和客户端需要的是 ID`,
      advice: dubbo
        ? `请在 ${dubboConfigs}中设置 namespace=${meantNamespace}`
        : `请将 ${otherSdk ? 'SDK 选项中的命名空间' : 'spring.cloud.nacos.config.namespace 和 spring.cloud.nacos.discovery.namespace '}设为 ${meantNamespace}`,
    };
  if (nearMiss) {
    const wrong = nearMiss.differs.split(', ').map((part) => (otherSdk ? parts : settings).get(part) ?? part);
    return {
      summary: `${absent}，但命名空间 ${nearMiss.namespace} 中有 ${label(nearMiss.group, nearMiss.dataId)}`,
      advice: dubbo
        ? `请用 Dubbo 请求的名称发布它，或更正 ${dubboConfigs}中的 namespace= 或 group=`
        : `请更正 ${wrong.join('，以及 ')}`,
    };
  }
  const [why, advice] = (kind === 'refused' && refusal(mistake)) || [];
  if (!why || !advice) return mistake;
  const what =
    action === 'login' || action === 'connect' ? '' : ` ${label(group, name)}${more ? ` 等 ${more + 1} 项` : ''}`;
  const mayUseSpring = mistake.advice.includes('if it uses Spring Cloud too');
  const ofSpring = mayUseSpring ? `；如果它也使用 Spring Cloud，${refusal({ ...mistake, dubbo: false })?.[1]}` : '';
  return { summary: `无法${actions[action]}${what}：${why}`, advice: advice + ofSpring };
}

export const noteInChinese = (note: string) =>
  note
    .replace('more clients or names are affected than are listed', '受影响的客户端或名称多于所列')
    .replace(/^the mistakes of clients at (.*) are not known: .*/, '$1 上客户端的错误未知：节点无响应，或版本较旧');
