import type { ConfigKey } from '../../api/configs';

/** Spring Cloud Alibaba chooses its parser by these, and silently loads nothing for another. */
const parsed = ['properties', 'yaml', 'yml', 'json', 'xml'];

/**
 * The lines of application.properties that import a configuration and register in its namespace, and whether Spring can parse it.
 * Names hold only letters, digits and _-.: so nothing needs escaping.
 */
export function springImport({ namespace, group, dataId }: ConfigKey, type = 'text') {
  const lines = [`spring.config.import=nacos:${dataId}?group=${group}`];
  if (namespace !== 'public')
    lines.push(...['config', 'discovery'].map((client) => `spring.cloud.nacos.${client}.namespace=${namespace}`));
  // All after the last dot counts as the extension. Only a name without a dot leaves it to a setting.
  const [, extension] = /\.([^.]*)$/.exec(dataId) ?? [];
  if (extension !== undefined) return { lines, parses: parsed.includes(extension.toLowerCase()) };
  if (type === 'text' || type === 'properties') return { lines, parses: true };
  if (!parsed.includes(type)) return { lines, parses: false };
  return { lines: [...lines, `spring.cloud.nacos.config.file-extension=${type}`], parses: true };
}
