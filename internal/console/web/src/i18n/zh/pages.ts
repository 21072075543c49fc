/** Texts of the smaller pages that are loaded on demand. The first script does not carry them. */
export default {
  'No weak spots. A service is checked as soon as it has an available instance.':
    '没有薄弱点。服务有可用实例后即会接受检查。',
  'No changes in this period. Choose a longer one, or register an instance or publish a configuration.':
    '此时间范围内没有变更。请选择更长的时间范围，或注册实例、发布配置。',
  'No changes in this period. Choose a longer one, or publish a configuration.':
    '此时间范围内没有变更。请选择更长的时间范围，或发布配置。',
  '{n} changes in one write': '一次写入 {n} 项变更',
  'These are the changes of {time}.': '这些是 {time} 的变更。',
  'Show all changes': '显示全部变更',
  'Drain host': '下线主机',
  'Enable host': '上线主机',
  'This ends the drain of the host, also for instances that are absent now. Separate drains stay.':
    '将解除该主机的下线，包括当前未注册的实例。被单独下线的实例保持下线。',
  'No connections. Nacos 1.x clients use HTTP and appear with their services. Later SDKs must reach the gRPC port, 1000 above the HTTP port.':
    '暂无连接。Nacos 1.x 客户端使用 HTTP，可在对应服务中查看。更新的 SDK 必须能访问 gRPC 端口，它比 HTTP 端口大 1000。',
  'Switches apply to the whole cluster at once.': '开关立即对整个集群生效。',
  'No live endpoint.': '没有在线的端点。',
  'It needs none: its clients start it.': '无需端点：由客户端在本地启动。',
  'This version lists none.': '此版本未列出任何内容。',
  'None in this namespace yet. Point the Nacos 3 client of an MCP server or agent at this address, or try:':
    '此命名空间中暂无内容。请将 MCP 服务或 Agent 的 Nacos 3 客户端指向此地址，或试试：',
  'As far back as their histories go.': '范围以各配置保留的历史版本为限。',
  'What changed, the newest first.': '发生了哪些变更，最新的在前。',
  'A service keeps only its last events. Its page says since when they are complete.':
    '每个服务只保留最近的事件，服务页面会注明自何时起完整。',
  'Application, SDK, IP or IP:port': '应用、SDK、IP 或 IP:端口',
  'gRPC connections to all nodes.': '所有节点上的 gRPC 连接。',
  'This connection has ended. A client that reconnects gets a new id.': '此连接已结束。客户端重连后会获得新的 ID。',
  'Services that one failure takes down, and applications that learn of changes late.':
    '单点故障即不可用的服务，以及感知变更较慢的应用。',
  'Events per minute': '每分钟事件数',
  'Last hour: {n} events, {failures} failures': '最近一小时：{n} 个事件，{failures} 次故障',
  'Why is an instance returned, or not?': '实例为什么会（或不会）被返回？',
  'Asks for clusters': '查询的集群',
};
