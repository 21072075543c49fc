/** Texts about an export. The first script does not carry them. */
export default {
  'Nothing was exported: this address listens to no configuration of this namespace.':
    '没有导出任何内容：此地址未监听该命名空间的任何配置。',
  'those that {address} listens to': '即 {address} 监听的配置',
  'the selected ones': '即所选的配置',
  'those that match the filters': '即符合筛选条件的配置',
  'all that you may read': '即您可读取的全部配置',
  'Configurations of namespace {namespace} in {file}: {n}, {scope}. Secrets are not masked.':
    '{file} 包含命名空间 {namespace} 的 {n} 个配置，{scope}。其中的敏感值未遮盖。',
  'Left out: what is in another namespace, has no formal content or could not be listed.':
    '未导出：属于其他命名空间、没有正式内容或未能列出的配置。',
};
