/** Texts about fallbacks. */
export default {
  Fallbacks: '回退规则',
  fallback: '回退',
  'Set fallback': '设置回退规则',
  'Remove fallback': '移除回退规则',
  Sources: '来源',
  'Services that use it': '回退中的服务',
  'falls back': '回退中',
  'from {from}': '来自 {from}',
  'Fallback instances': '回退实例',
  'Own instances': '自有实例',
  'No own instance is available, so consumers get the instances of': '没有可用的自有实例，消费者获取的实例来自',
  'Services that switch their list: {n}': '{n} 个服务将切换实例列表',
  'falls back to {to}': '将回退到 {to}',
  'switches from {from} to {to}': '将从 {from} 切换到 {to}',
  'returns from {from} to its own instances': '将从 {from} 切回自有实例',
  'stops falling back to {from} and gets no available instance': '将不再回退到 {from}，且没有可用实例',
  'Consumers ({n}) that keep calling the old instances, since their SDK ignores an empty list:':
    '{n} 个消费者的 SDK 会忽略空列表，并继续调用原有的实例：',
};
