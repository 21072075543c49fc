/** Texts of the page of overrides and standing drains. The first script does not carry them. */
export default {
  'Drained by': '下线操作人',
  'Drained until': '下线截止',
  'Standing drains': '下线规则',
  'Drain by selector': '按选择器下线',
  'Until it is ended': '直到手动解除',
  'Consumers stop receiving all matching instances, also those that start or restart later.':
    '消费者将不再获取到任何匹配的实例，包括之后启动或重启的实例。',
  'One term a line: metadata.zone=a, cluster=east or network=10.1.0.0/16, each also with !=; or all. All terms must match, but values of one field are alternatives.':
    '每行一个条件：metadata.zone=a、cluster=east 或 network=10.1.0.0/16，均可改用 !=；all 表示全部。所有条件须同时满足，同一字段的多个值满足其一即可。',
  'Matching instances: {n}. Services: {total}.': '匹配 {total} 个服务的 {n} 个实例。',
  'Services that lose their last instance: {n}.': '{n} 个服务将没有可用实例。',
  'This standing drain exists already. It gets the new reason and time limit.':
    '该下线规则已存在，其原因和有效期将被替换。',
  'You may not change all that this standing drain can cover.': '您无权修改该下线规则可能涵盖的全部服务。',
  'A term matches no instance, so a propagation check would prove nothing.':
    '有条件未匹配任何实例，因此传播检查的结果不可信。',
  'Matching instances that are still disabled: {n}': '仍有 {n} 个匹配的实例处于禁用状态',
  'What operators have set or drained, also for absent instances.': '运维人员调整或下线的实例，包括当前未注册的实例。',
  'No instances yet. Start an application whose Nacos client points at this address.':
    '暂无实例。请启动一个 Nacos 客户端指向此地址的应用。',
  'No overrides. To drain an instance or change its weight, press Drain or Edit on its service’s page.':
    '暂无手动调整。要下线实例或修改权重，请在其服务页面点击“下线”或“编辑”。',
  'No standing drains. Drain by selector takes a zone, a cluster or a network out of traffic.':
    '暂无下线规则。“按选择器下线”可将一个可用区、集群或网段移出流量。',
  'It will end earlier than it would now.': '该规则将比原定时间更早结束。',
  'You may not read all that the selector covers, so other services may lose their last instance.':
    '您无权读取选择器涵盖的全部服务，其他服务也可能失去最后一个实例。',
  'No instance matches “{term}”: the instances have values such as {found}.':
    '没有实例匹配“{term}”：现有的值包括 {found}。',
  'No instance matches “{term}”: check the selector, the namespace and the service.':
    '没有实例匹配“{term}”：请检查选择器、命名空间和服务。',
  'No instance matches all terms of the selector together.': '没有实例同时满足选择器的全部条件。',
  'End override': '解除调整',
  'The instance gets its registered values back, also if it is absent now and returns later.':
    '实例将恢复为注册时的值；当前未注册的实例再次注册时同样如此。',
  'Who still has this host': '仍持有此主机的消费者',
  'Only a part of this host is drained. Instances that are still enabled: {n}':
    '此主机仅部分下线，仍有 {n} 个实例处于启用状态。',
  'Service, IP, IP:port or key=value': '服务、IP、IP:端口或 key=value',
};
