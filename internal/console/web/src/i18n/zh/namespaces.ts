/** Texts of the page Namespaces. The first script does not carry them. */
export default {
  'This ID is taken, by the namespace “{name}”. Choose another.': '该 ID 已被命名空间“{name}”占用，请换一个。',
  'Drafts: {n}': '草稿：{n}',
  'Ends with it': '随之结束',
  'Until all nodes are upgraded, this access would outlast the namespace. Remove it first:':
    '在所有节点升级完成之前，以下访问权限不会随命名空间结束。请先将其移除：',
  'Sources now: {names}': '当前来源：{names}',
  'While a service has no available instance, its consumers see and call those of the first source that has one.':
    '服务没有可用实例时，其消费者将获取并调用第一个可用来源中的实例。',
  'Namespace IDs in order, with commas. For one group, also ID/GROUP.':
    '按优先顺序填写命名空间 ID，以逗号分隔。指定分组时也可写 ID/分组。',
  'no instances': '无实例',
  'New namespace': '新建命名空间',
  'Memory in MiB': '内存（MiB）',
  'Growth beyond a limit is refused. What is there stays. A blank field or 0 means no limit.':
    '超出上限的新增将被拒绝，已有数据不受影响。留空或填 0 表示不限。',
  'Configurations in MiB, with their history': '配置及其历史版本（MiB）',
  'history {size}': '历史版本 {size}',
  'No fallbacks. Set one to let a namespace fall back to another for the services that it lacks.':
    '暂无回退规则。设置后，命名空间缺少的服务可回退到其他命名空间。',
};
