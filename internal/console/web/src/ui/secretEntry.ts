/** Whether an entry of metadata is likely a credential. This is the rule of InMetadata in internal/config/secrets. */
export const isSecretEntry = ([key, value]: [string, string]) =>
  value !== '' &&
  (/pass|pwd|secret|token|credential|authorization|密码|密钥|私钥|口令|key$/i.test(key) ||
    /:\/\/[^/@:]*:[^/@]*@|password=/i.test(value));
