import { NativeSelect, Stack, Textarea, TextInput } from '@mantine/core';
import type { ChangeEvent } from 'react';
import { t } from '../../i18n';
import { revealControls } from '../../i18n/format';
import { Panel } from '../../ui/layout';
import { Status } from '../../ui/status';
import { attributeLabels, type Attribute, type Attributes } from './edits';
import { typeOfName, types } from './words';

interface Props {
  dataId: string;
  values: Attributes;
  readOnly: boolean;
  onChange: (changed: Attributes) => void;
}

export function AttributesPanel({ dataId, values, readOnly, onChange }: Props) {
  const bind = (name: Attribute) => {
    const value = values[name] ?? '';
    const revealed = revealControls(value);
    return {
      size: 'xs',
      label: t(attributeLabels[name]),
      value,
      // A field cannot show control characters.
      description: revealed !== value && revealed,
      styles: { description: { overflowWrap: 'anywhere' as const } },
      onChange: ({ target }: ChangeEvent<HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement>) =>
        onChange({ [name]: target.value }),
    };
  };
  const named = typeOfName(dataId);
  const contradicts = named !== 'text' && values.type !== 'text' && values.type !== named;
  return (
    <Panel title={t('Attributes')}>
      <Stack p="md" pt="xs" gap="xs">
        <NativeSelect data={types} disabled={readOnly} {...bind('type')} />
        {contradicts && <Status tone="warn">{t('The name says {type}', { type: named })}</Status>}
        <TextInput readOnly={readOnly} {...bind('appName')} />
        <Textarea readOnly={readOnly} rows={3} {...bind('description')} />
        <TextInput readOnly={readOnly} placeholder={readOnly ? '' : t('Separated by commas')} {...bind('tags')} />
        <details>
          <summary>{t('More')}</summary>
          <Stack gap="xs" mt="xs">
            <TextInput readOnly={readOnly} {...bind('use')} />
            <TextInput readOnly={readOnly} {...bind('effect')} />
            <Textarea readOnly={readOnly} {...bind('schema')} />
          </Stack>
        </details>
      </Stack>
    </Panel>
  );
}
