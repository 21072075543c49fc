/** Texts of the page of nodes, which is loaded on demand. */
export default {
  'snapshot {n}': '快照 {n}',
  'Healthy voters: {healthy} of {voters}. A majority needs {needed}.':
    '{voters} 个投票节点中 {healthy} 个健康，多数派需要 {needed} 个。',
  'Allow back': '允许重新加入',
  'Make leader': '设为主节点',
  'The node leaves the cluster and cannot join until it is allowed back.': '该节点将离开集群，获得允许前无法重新加入。',
  'Download backup': '下载备份',
  'One file with the whole registry. Restore it with rollcall backup restore.':
    '单个文件包含全部注册数据。可用 rollcall backup restore 恢复。',
  'The file is not encrypted. It holds every configuration with its secrets, the password hashes, and the key that signs in as anybody.':
    '该文件未加密，包含所有配置及其中的敏感值、密码哈希，以及可冒充任何人登录的密钥。',
};
