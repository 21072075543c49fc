/** Texts about the stops of a plan. */
export default {
  'Leave no available instance': '确认不保留任何可用实例',
  'Send the consumers to the fallback': '确认让消费者改用回退来源',
  'Send the consumers to a stale mirror': '确认让消费者改用已过时的镜像',
  'Fall below the minimum': '确认低于最少实例数',
  'Go on although the result is unknown': '即使结果未知，仍然继续',
  'Use sources that have no service and may be mistyped': '以下来源没有任何服务，可能拼写有误，仍然使用',
  'Drain despite these warnings': '已了解以下警告，仍然下线',
  'Publish although applications may fail to load it': '即使应用可能无法加载，仍然发布',
  'Undo the earlier rollback': '确认撤销之前的回滚',
  'Undo the later change': '确认撤销之后的修改',
  'End all this with the namespace': '确认随命名空间一并终止以下内容',
  'Create a second namespace': '确认新建另一个命名空间',
  'Use this ID although it is the name of another namespace': '即使该 ID 是另一个命名空间的名称，仍然使用',
  'Go on although the canaries do not show that the text works': '即使灰度实例未能验证该内容，仍然继续',
  'Publish a text that no canary has passed': '确认发布未经灰度验证的内容',
  'Go on despite the warning': '已知悉警告，仍然继续',
  'This node is too old to say what a change would harm. Check the plan yourself.':
    '此节点版本较旧，无法判断变更的危害。请自行检查预览。',
  'This node is too old to judge the canaries.': '此节点版本较旧，无法判断灰度实例的状态。',
  'The plan has a new stop. Nothing was published: check it again.':
    '预览中出现了新的待确认项。未发布任何内容，请重新检查。',
  'This needs a confirmation, so use the buttons of the instance: {message}':
    '此操作需要确认，请使用该实例的按钮：{message}',
};
