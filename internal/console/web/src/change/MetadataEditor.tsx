import { Button, CloseButton, Group, Input, Stack, TextInput } from '@mantine/core';
import { t } from '../i18n';

export type Pairs = [key: string, value: string][];

export const hasDuplicateKeys = (pairs: Pairs) => new Map(pairs).size < pairs.length;

interface Props {
  description?: string;
  value: Pairs;
  onChange: (pairs: Pairs) => void;
}

export function MetadataEditor({ description, value: pairs, onChange }: Props) {
  const error = hasDuplicateKeys(pairs) && t('Each key can appear only once.');
  return (
    <Input.Wrapper label={t('Metadata')} labelElement="div" description={description} error={error}>
      <Stack gap={6} my={6}>
        {pairs.map(([key, value], i) => (
          <Group key={i} gap={6} wrap="nowrap">
            <TextInput
              flex={2}
              required
              aria-label={t('Key')}
              placeholder={t('Key')}
              value={key}
              onChange={(event) => onChange(pairs.with(i, [event.target.value, value]))}
              onBlur={() => key !== key.trim() && onChange(pairs.with(i, [key.trim(), value]))}
            />
            <TextInput
              flex={3}
              aria-label={t('Value')}
              placeholder={t('Value')}
              value={value}
              onChange={(event) => onChange(pairs.with(i, [key, event.target.value]))}
            />
            <CloseButton aria-label={t('Remove')} onClick={() => onChange(pairs.toSpliced(i, 1))} />
          </Group>
        ))}
        <Button size="xs" variant="default" w="fit-content" onClick={() => onChange([...pairs, ['', '']])}>
          {t('Add entry')}
        </Button>
      </Stack>
    </Input.Wrapper>
  );
}
