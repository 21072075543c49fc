/** Texts of the page Access. The first script does not carry them. */
export default {
  'This user exists already.': '该用户已存在。',
  'A token with this name exists already.': '已存在同名令牌。',
  'Set anew ({mark})': '已重设（{mark}）',
  'Its secret was lost with the response, and cannot be shown again. Revoke the token, and create it anew.':
    '其密钥已随响应丢失，无法再次显示。请吊销该令牌并重新创建。',
  'Read and write': '读写',
  'Read and draft': '读取和起草',
  'Read, draft and approve': '读取、起草和审批',
  'Withdraw admin': '取消管理员',
  'No password yet': '尚未设置密码',
  'The user keeps all other roles. The last administrator cannot be withdrawn.':
    '该用户的其他角色保持不变。不能取消最后一名管理员。',
  'An administrator may read and change everything, including accounts.': '管理员可以读取和修改所有内容，包括账号。',
  'Running applications that depend on this lose their instances, lists and configurations. First grant what they still need.':
    '依赖此项的应用将失去实例、服务列表和配置。请先授予它们仍然需要的权限。',
  'Running applications of this user lose their instances, lists and configurations. Move them to a second user first.':
    '使用此用户的应用将失去实例、服务列表和配置。请先将它们迁移到另一个用户。',
  'A new password ends all logins. Running applications of this user lose their instances, lists and configurations until they restart with it. Move them to a second user first.':
    '新密码会终止所有登录。使用此用户的应用将失去实例、服务列表和配置，直到用新密码重启。请先将它们迁移到另一个用户。',
  'Grant permission': '添加权限',
  'Access key (AK/SK)': '访问密钥（AK/SK）',
  'Valid for days': '有效天数',
  'Allow services or configurations.': '请至少允许访问服务或配置。',
  'Programs that use this token lose their access at once.': '使用此令牌的程序将立即失去访问权限。',
  'Copy the secret now. It is not shown again.': '请立即复制密钥，之后不会再显示。',
  'The name is the access key (AK), and this is the secret key (SK).':
    '名称即 AccessKey（AK），以下为 SecretKey（SK）。',
  'Users have roles, and roles have permissions.': '用户拥有角色，角色拥有权限。',
  'This cluster is open: only administration from another machine needs an account. Permissions limit applications once the nodes run with --auth.':
    '此集群是开放的：只有从其他机器进行管理操作才需要账号。节点以 --auth 运行后，权限才会限制应用。',
  "Other machines need an account. A node's own machine needs none, unless the nodes run with --auth.":
    '其他机器需要账号。节点所在的机器不需要，除非节点以 --auth 运行。',
  'Choose a role, or type the name of a new one.': '选择一个角色，或输入新角色的名称。',
  'Assign a role to a user first.': '请先为用户绑定角色。',
  'In a group or a name, * matches any text.': '分组和名称中的 * 匹配任意文本。',
  'Type the resource': '手动输入资源',
  'NAMESPACE:GROUP:naming/SERVICE, NAMESPACE:GROUP:config/DATAID or NAMESPACE:*:ai/NAME, with the id of the namespace':
    '命名空间ID:分组:naming/服务名、命名空间ID:分组:config/DataID 或 命名空间ID:*:ai/名称',
  'For a person who has not signed in yet: {names}': '尚未登录过的人员请填写：{names}',
  'The id of the person at the provider: the claim sub.': '该人员在身份提供方的 ID，即 sub 声明。',
  'LDAP, not signed in yet': 'LDAP，尚未登录',
  'From groups: {roles}': '来自用户组：{roles}',
  'Through a group': '通过用户组获得',
  'A group, mapped in the settings': '用户组（在节点设置中映射）',
  'A group also gives this role, so the user keeps it.': '用户组也授予了此角色，因此该用户仍会保留它。',
  'Their logins end and their bound roles go. They can sign in again while a group gives them a role.':
    '其登录将失效，绑定的角色将被移除。只要用户组仍授予角色，该人员就可以再次登录。',
  'No users yet. Press New user, and then assign a role.': '暂无用户。请先新建用户，再为其分配角色。',
  'No roles yet. Assign one to a user, and then grant it a permission.': '暂无角色。请先为用户分配角色，再为角色授权。',
  'No permissions yet. Grant one to a role, so that its users can read or write a namespace.':
    '暂无权限。为角色授权后，其用户即可读写命名空间。',
  'No tokens yet. Create one for a script or a pipeline.': '暂无令牌。可为脚本或流水线新建一个。',
};
