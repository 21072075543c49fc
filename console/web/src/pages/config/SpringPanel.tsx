import { Box } from '@mantine/core';
import type { ConfigKey } from '../../api/configs';
import { t } from '../../i18n';
import { Copy, Snippet } from '../../ui/copy';
import { Panel } from '../../ui/layout';
import { springImport } from './spring';

export function SpringPanel({ name, type }: { name: ConfigKey; type?: string }) {
  const { lines, parses } = springImport(name, type);
  const text = lines.join('\n');
  const note = parses
    ? t('For application.properties, beside spring.cloud.nacos.server-addr.')
    : t(
        'Spring would load nothing from this data ID. It needs one that ends in .properties, .yaml, .yml, .json or .xml.',
      );
  return (
    <Panel title={t('Use in Spring Cloud')} actions={<Copy text={text} size="xs" />} note={note}>
      <Box p="sm">
        <Snippet text={text} />
      </Box>
    </Panel>
  );
}
