// Chinese for the reasons for which the server refuses a standing drain or a fallback. They follow a field and its value.
const reasons: [RegExp, string][] = [
  [/^goes with no other term$/, '不能与其他条件同时使用'],
  [/^needs = or != and a value, as in /, '需要 = 或 != 以及一个值，例如 '],
  [/^must begin with network.*/, '必须以 network、cluster 或 metadata.KEY 开头'],
  [/^must name a cluster, with up to (\d+).*/, '集群名称最多 $1 个字符，只能包含字母、数字和 -'],
  [/^must name an IP address, or a network such as /, '必须是 IP 地址或网段，例如 '],
  [
    /^has bits set after the first (\d+): write (\S+) for the network, or (\S+).*/,
    '前 $1 位之后不全为 0：网段请写 $2，主机请写 $3',
  ],
  [/^has an empty (key|value)$/, '键和值都不能为空'],
  [/^is a list: .*/, '不支持列表：请每行写一个条件'],
  [/^has a \*, but .* exactly$/, '不支持 *，只能精确匹配'],
  [/^has a space or a quote around its key or value$/, '键或值的两端有空格或引号'],
  [/^must have exactly one operator.*/, '只能有一个运算符：= 或 !='],
  [/^contradicts (.*)/, '与 $1 矛盾'],
  [/^may have (\d+) terms and (\d+) bytes$/, '最多 $1 个条件、$2 字节'],
  [/^has (\d+) standing drains, which.*/, '已达到 $1 条下线规则的上限：请解除一条，或在一个选择器中给出多个值'],
  [/^has (\d+) standing drains or more.*/, '已有至少 $1 条下线规则，继续添加需要修改其全部服务的权限'],
  [/^the cluster has (\d+) standing drains, which.*/, '集群已达到 $1 条下线规则的上限：请解除不再使用的规则'],
  [/^the cluster has (\d+) standing drains or more.*/, '集群已有至少 $1 条下线规则，只有管理员可以继续添加'],
  [/^must be NAMESPACE or .*/, '格式须为“命名空间”或“命名空间/分组”'],
  [/^must be the id of one namespace: at most (\d+).*/, '必须是命名空间 ID：最多 $1 字节，不含空格和 / , * @'],
  [/^must name one valid group, or none$/, '只能指定一个有效的分组，或不指定'],
  [/^is a group of the AI registry.*/, 'AI 注册中心的分组不能用于回退'],
  [/^a fallback has at most (\d+) sources$/, '最多 $1 个来源'],
  [/^names a group, so .*/, '来源指定了分组，因此还须填写消费者查询的分组'],
  [/^is the (?:namespace or group|borrower) itself.*/, '不能是该命名空间或分组自身，自有实例始终优先'],
  [/^is named twice$/, '重复出现'],
  [/^the cluster has (\d+) fallbacks.*/, '集群已达到 $1 条回退规则的上限：请移除不再使用的规则'],
  [
    /^(?:is the source of|has) (\d+) (?:fallbacks|borrowers).*/,
    '已是 $1 条回退规则的来源，达到上限：请移除不再使用的规则',
  ],
];

export default reasons;
