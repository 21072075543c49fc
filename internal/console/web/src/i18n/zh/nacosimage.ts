/** Texts of a node that has replaced Nacos' image. */
export default {
  "This node runs without --auth, but the variables of Nacos' image suggest that Nacos asked for logins. Set ROLLCALL_AUTH to true or false on all nodes, and restart them.":
    '此节点未以 --auth 运行，但 Nacos 镜像的环境变量表明原 Nacos 可能开启了鉴权。请在所有节点上将 ROLLCALL_AUTH 设为 true 或 false，然后重启。',
  "This node runs alone, but the variables of Nacos' image suggest several servers. Each would have only a part of the instances. Set ROLLCALL_JOIN, or MODE=standalone for one node. rollcall doctor has the steps.":
    '此节点正在单独运行，但 Nacos 镜像的环境变量表明可能有多台服务器，这样每台只会有一部分实例。请设置 ROLLCALL_JOIN；若只有一个节点，请设置 MODE=standalone。具体步骤见 rollcall doctor。',
  "The cluster waits for an import of Nacos' configurations. Until an administrator turns off empty-cluster protection, clients cannot publish, and keep their local copies of what it lacks.":
    '集群正在等待导入 Nacos 的配置。在管理员关闭空集群保护之前，客户端无法发布配置；对于集群中没有的配置，客户端会保留本地副本。',
  'Empty-cluster protection is on: listeners keep their copies of configurations that the cluster lacks. It ends with a restore, or when an administrator turns it off.':
    '空集群保护已开启：对于集群中没有的配置，监听者会保留本地副本。恢复备份或由管理员关闭后，保护即结束。',
  'Empty-cluster protection is on: configurations that the cluster lacks are unavailable, so clients keep their local copies. It ends with a restore or with rollcall configs import, or when an administrator turns it off.':
    '空集群保护已开启：集群中没有的配置会返回“不可用”，因此客户端会保留本地副本。恢复备份、运行 rollcall configs import 或由管理员关闭后，保护即结束。',
  'These listeners are refused, and delete their copies once they are let in. Restore their accounts and permissions first:':
    '以下监听者正被拒绝，一旦获准访问就会删除本地副本。请先恢复它们的账号和权限：',
  'Turn it off although listeners are refused': '即使有监听者被拒绝，仍然关闭',
  'Turn off protection': '关闭保护',
  'From now on, clients delete their copies of configurations that the cluster lacks. This is final.':
    '此后，对于集群中没有的配置，客户端会删除本地副本。此操作无法撤销。',
  'No connected client is known to listen to a configuration that only it has.':
    '未发现已连接的客户端在监听仅存于其本地的配置。',
  'Only clients have these configurations:': '以下配置仅存于客户端：',
  'The clients of {nodes} are missing here.': '此处未包含 {nodes} 上的客户端。',
};
