/** Texts of the audit log's page. The first script does not carry them. */
export default {
  'Approval of a draft': '批准草稿',
  'Discarding of a draft': '废弃草稿',
  'The records of these nodes are missing, as they do not answer:': '以下节点无响应，缺少其记录：',
  'Records of {node} may be missing: {error}': '{node} 的记录可能不完整：{error}',
  'Searched back to {time}. The next page goes on from there.': '已搜索至 {time}，下一页将继续搜索更早的记录。',
  'Searched back to the oldest kept records: {times}.': '已搜索至保留的最早记录：{times}。',
  'Who changed what, and why.': '谁改了什么，以及原因。',
  'No records yet. Publish a configuration or drain an instance, and it is recorded here.':
    '暂无记录。发布配置或下线实例后，会在这里留下记录。',
  'Changes of accounts, members and switches belong to no namespace.': '账号、成员和开关的变更不属于任何命名空间。',
};
