/** Texts about people who sign in through LDAP or OpenID Connect, and about passwords. */
export default {
  'Sign in with {name}': '使用 {name} 登录',
  'or with a password': '或使用密码登录',
  'Use the name and password of your company account, or of a local one.': '请使用公司账号或本地账号的用户名和密码。',
  'This sign-in was not started in this tab, or is over. Please start again.':
    '此次登录不是在本标签页发起的，或已结束。请重新登录。',
  'At least {n} characters.': '至少 {n} 个字符。',
  Subject: 'Subject',
  'It was not there, so nothing changed.': '该项并不存在，因此没有任何更改。',
  'Check the other accounts: {warning}': '请检查其他账号：{warning}',
};
