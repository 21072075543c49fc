/** Texts about the review of drafts. The first script does not carry them. */
export default {
  'Draft {id}': '草稿 {id}',
  'Drafts that wait for an approval': '待审批的草稿',
  '{change}, and {n} more': '{change}，另有 {n} 项',
  '1 draft waits': '1 个草稿待处理',
  '{n} drafts wait': '{n} 个草稿待处理',
  'Drafts in other namespaces:': '其他命名空间的草稿：',
  Review: '审阅',
  'awaits approval': '待批准',
  stale: '已过时',
  Author: '起草人',
  'Author’s reason': '起草原因',
  'Syntax check': '语法检查',
  'no findings': '未发现问题',
  'not checked': '未检查',
  'no findings, but {n} not checked': '未发现问题，但有 {n} 项未检查',
  'see the warnings': '见下方警告',
  '{dataId} goes only to these clients: {audience}': '{dataId} 只发布给以下客户端：{audience}',
  'This replaces the present rule: {audience}': '将替换当前规则：{audience}',
  'The encrypted data key of {dataId} changes. With a wrong one, clients cannot decrypt the content.':
    '{dataId} 的加密数据密钥将被更改。如果密钥有误，客户端将无法解密内容。',
  'Approve and publish': '批准并发布',
  'Discard draft': '废弃草稿',
  'Discard draft {id}': '废弃草稿 {id}',
  'You may not approve this draft: that needs the permission rda or rw for each of its configurations.':
    '您无权批准此草稿：需要对其中每个配置拥有 rda 或 rw 权限。',
  'This is your own draft, so another person must approve it.': '这是您自己的草稿，必须由他人批准。',
  'Its author may no longer draft this change. Discard it, or ask somebody who may publish.':
    '起草人已无权起草此变更。请废弃草稿，或请有发布权限的人处理。',
  'This draft is stale and cannot be published. Discard it, and draft the change again.':
    '此草稿已过时，无法发布。请废弃后重新起草。',
  '{user} published revision {n} after this draft was made.': '此草稿保存之后，{user} 发布了版本 {n}。',
  '{user} published revision {n} of gray content {name} after this draft was made.':
    '此草稿保存之后，{user} 发布了灰度内容 {name} 的版本 {n}。',
  'Gray content {name} was deleted after the draft was made.': '此草稿保存之后，灰度内容 {name} 已被删除。',
  'This configuration has changed since the draft was made.': '该配置在草稿提交之后已被修改。',
  'This content was deleted after the draft was made.': '此草稿保存之后，该内容已被删除。',
  'Draft {id} has been approved or discarded, or your account may not see it. If it was published, the history has a version whose reason begins with “draft {id}”.':
    '草稿 {id} 已被批准或废弃，或您的账号无权查看。如果已发布，历史版本中会有一条原因以“draft {id}”开头的记录。',
  'The draft and its texts are removed for good. No configuration changes. Its author and the webhooks for discarded drafts get the reason.':
    '草稿及其文本将被永久删除，配置不会改变。起草人和订阅了草稿废弃事件的 Webhook 会收到原因。',
  '{user} approved draft {id}.': '{user} 批准了草稿 {id}。',
  '{user} discarded draft {id}.': '{user} 废弃了草稿 {id}。',
  '{user} replaced draft {id} by draft {successor}.': '{user} 已用草稿 {successor} 替换草稿 {id}。',
  'Reason: {reason}': '原因：{reason}',
  'Decided drafts: {n}': '已处理的草稿：{n}',
  approved: '已批准',
  discarded: '已废弃',
};
