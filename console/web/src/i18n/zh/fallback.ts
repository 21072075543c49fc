/** Texts about fallbacks. */
export default {
  Fallbacks: '回退规则',
  fallback: '回退',
  'Set fallback': '设置回退规则',
  'Remove fallback': '移除回退规则',
  Sources: '来源',
  'Sources now: {names}': '当前来源：{names}',
  'Services that borrow': '借用中的服务',
  borrows: '借用中',
  'from {from}': '借自 {from}',
  'Borrowed instances': '借用的实例',
  'Own instances': '自有实例',
  'No own instance serves, so consumers get the instances of': '没有可用的自有实例，消费者获取的实例借自',
  'While a service has no serving instance, its consumers see and call those of the first source that has one.':
    '服务没有可用实例时，其消费者将获取并调用第一个可用来源中的实例。',
  'Namespace IDs in order, with commas. For one group, also ID/GROUP.':
    '按优先顺序填写命名空间 ID，以逗号分隔。指定分组时也可写 ID/分组。',
  'Use sources that have no service and may be mistyped': '以下来源没有任何服务，可能拼写有误，仍然使用',
  'Services that switch their list: {n}': '{n} 个服务将切换实例列表',
  'falls back to {to}': '将回退到 {to}',
  'switches from {from} to {to}': '将从 {from} 切换到 {to}',
  'returns from {from} to its own instances': '将从 {from} 切回自有实例',
  'stops borrowing from {from} and gets no serving instance': '将不再从 {from} 借用，且没有可用实例',
  'Consumers ({n}) that keep calling the old instances, since their SDK ignores an empty list:':
    '{n} 个消费者的 SDK 会忽略空列表，并继续调用原有的实例：',
};
