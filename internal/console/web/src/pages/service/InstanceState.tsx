import { Group, Stack } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { t } from '../../i18n';
import { formatTime } from '../../i18n/format';
import { RuleHint } from '../../ui/registry';
import { Status } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';

export function InstanceState({ healthy, enabled, override, heldBy }: Schemas['Instance']) {
  return (
    <Stack gap={0}>
      <Group className="one-line" gap={4}>
        <Status tone={healthy ? 'good' : 'bad'}>{healthy ? t('healthy') : t('unhealthy')}</Status>
        {!enabled && (
          <Status tone="warn">
            {override?.enabled === false ? t('drained') : t(heldBy ? 'excluded' : 'disabled')}
          </Status>
        )}
        {enabled && override && <Status tone="plain">{t('overridden')}</Status>}
      </Group>
      {override && (
        <Hint>
          <UserText text={override.author} />
          {override.author && override.reason && ': '}
          <UserText text={override.reason} />
        </Hint>
      )}
      {override?.until && <Hint>{t('until {time}', { time: formatTime(override.until) })}</Hint>}
      {heldBy?.map((rule) => (
        <RuleHint key={rule.name} {...rule} />
      ))}
    </Stack>
  );
}
