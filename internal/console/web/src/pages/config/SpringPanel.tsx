import { Stack } from '@mantine/core';
import type { ConfigKey } from '../../api/configs';
import { t } from '../../i18n';
import { Copy, Snippet } from '../../ui/copy';
import { Panel } from '../../ui/layout';
import { Notice } from '../../ui/status';
import { springImport } from './spring';

export function SpringPanel({ name, type }: { name: ConfigKey; type?: string }) {
  const { lines, parses } = springImport(name, type);
  const text = lines.join('\n');
  const guesses = !name.dataId.includes('.') && (type ?? 'text') === 'text';
  const note = t(
    'For application.properties, beside spring.cloud.nacos.server-addr. Join several imports with commas.',
  );
  return (
    <Panel title={t('Use in Spring Cloud')} actions={<Copy text={text} size="xs" />} note={note}>
      <Stack p="sm" gap="xs">
        {!parses && (
          <Notice tone="warn">
            {t(
              'Spring would load nothing from this data ID. It needs one that ends in .properties, .yaml, .yml, .json or .xml.',
            )}
          </Notice>
        )}
        {guesses && (
          <Notice tone="plain">{t('Spring reads this as properties. For another format, set the type.')}</Notice>
        )}
        <Snippet text={text} />
      </Stack>
    </Panel>
  );
}
