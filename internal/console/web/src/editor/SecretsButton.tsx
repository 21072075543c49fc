import { Button } from '@mantine/core';
import { t } from '../i18n';

interface Props {
  size: 'xs' | 'compact-xs';
  revealed: boolean;
  onChange: (revealed: boolean) => void;
}

export function SecretsButton({ size, revealed, onChange }: Props) {
  return (
    <Button size={size} variant="default" ml="auto" onClick={() => onChange(!revealed)}>
      {revealed ? t('Hide secrets') : t('Show secrets')}
    </Button>
  );
}
