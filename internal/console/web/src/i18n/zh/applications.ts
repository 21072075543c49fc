/** Texts of the pages of applications and hosts. The first script does not carry them. */
export default {
  'Named by what their clients report, or else by what they register.': '名称取自客户端的上报，否则取自其注册的服务。',
  'Application, SDK or IP': '应用、SDK 或 IP',
  'Its clients report this name.': '由其客户端上报。',
  'Named after what it registers.': '取自其注册的服务。',
  'Its clients report no name and register nothing, so it is named after their address.':
    '其客户端未上报名称，也未注册服务，因此以地址命名。',
  'Subscriptions and recent reads, not calls.': '表示订阅或最近的查询，而非实际调用。',
  'Those of {service}. The other services have theirs on their pages.':
    '这里是 {service} 的实例，其他服务的实例请查看各自的页面。',
  'No instance is registered at this address.': '此地址上没有注册任何实例。',
  'No service loses its last available instance without this host.': '没有服务会因缺少此主机而失去最后一个可用实例。',
  'No service that you may read loses its last available instance. Others may run on this host.':
    '您有权读取的服务都不会失去最后一个可用实例；此主机上可能还有其他服务。',
  'Without this host, these services have no available instance:': '缺少此主机时，以下服务将没有可用实例：',
  'After a drain of this host': '下线此主机之后',
  'dependency down': '依赖不可用',
  'dependency degraded': '依赖容量受损',
  'No applications yet. Start one whose Nacos client registers or subscribes here.':
    '暂无应用。请启动一个通过 Nacos 客户端在此注册或订阅的应用。',
  "As seen on its first {n} hosts. Each host's page has its own.": '仅统计其前 {n} 台主机，其他主机请查看各自的页面。',
};
