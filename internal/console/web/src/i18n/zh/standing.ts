/** Texts about standing drains. */
export default {
  'Standing drain': '下线规则',
  'standing drain': '下线规则',
  'standing-drain': '下线规则',
  excluded: '按规则下线',
  Selector: '选择器',
  Scope: '范围',
  'Instances excluded': '当前下线实例',
  'End drain': '解除下线',
  'standing drain set': '设置下线规则',
  'standing drain ended': '解除下线规则',
};
