/** Texts of the dialogs that change instances. */
export default {
  'Add instance': '添加实例',
  'Add an instance to {name}': '向 {name} 添加实例',
  'IP or host name': 'IP 或主机名',
  'Port to probe': '探测端口',
  'Health check': '健康检查',
  'A port is a whole number from 1 to 65535.': '端口须为 1 到 65535 的整数。',
  'A persistent instance stays until it is removed. Consumers get it at once, and for as long as its health check passes.':
    '持久实例会一直保留，直到被移除。消费者会立即获取到它，健康检查失败后则不再获取。',
  'It gets the health check of its cluster: {type}': '它将使用所在集群的健康检查：{type}',
  'Someone else has set up the health check of this cluster meanwhile. Open the dialog again.':
    '其他人刚刚设置了该集群的健康检查，请重新打开此对话框。',
  'This instance exists already, so nothing was changed.': '该实例已存在，未做任何更改。',
  'For one without a Nacos client, such as a database, press Add instance.':
    '对于数据库等没有 Nacos 客户端的实例，请点击“添加实例”。',
  'The plan has changed meanwhile, so nothing was sent. Check it again.':
    '变更计划已发生变化，因此未提交。请重新确认。',
  'done for a part': '部分范围已完成',
  'This covers one namespace. The page of the host covers all:': '这里只涵盖一个命名空间，主机页面涵盖全部：',
};
