/** Texts about standing drains. */
export default {
  'Standing drain': '下线规则',
  'standing drain': '下线规则',
  'standing-drain': '下线规则',
  'standing drain set': '设置下线规则',
  'standing drain ended': '解除下线规则',
  held: '按规则下线',
  Selector: '选择器',
  Scope: '范围',
  'Instances held': '当前下线实例',
  'End drain': '解除下线',
  'It will end earlier than it would now.': '该规则将比原定时间更早结束。',
  'You may not read all that the selector covers, so other services may lose their last instance.':
    '您无权读取选择器涵盖的全部服务，其他服务也可能失去最后一个实例。',
  'No instance matches “{term}”: the instances have values such as {found}.':
    '没有实例匹配“{term}”：现有的值包括 {found}。',
  'No instance matches “{term}”: check the selector, the namespace and the service.':
    '没有实例匹配“{term}”：请检查选择器、命名空间和服务。',
  'No instance matches all terms of the selector together.': '没有实例同时满足选择器的全部条件。',
};
