import { Stack } from '@mantine/core';
import { api, hasStatus, withQuery } from '../../api/client';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useStops } from '../../change/stops';
import { ErrorNotice, Loading } from '../../ui/status';
import { usePlan } from '../service/plans';
import { t } from './words';

export function DeleteNamespace({ namespace, label }: { namespace: string; label: string }) {
  const { plan, error, settled } = usePlan('/namespace/plan', { namespace }, true);
  const tooOld = hasStatus(error, 404);
  const stops = useStops(tooOld ? {} : plan, namespace);
  const failed = Boolean(error) && !tooOld;
  return (
    <ChangeDialog
      name="delete-namespace"
      action={t('Delete')}
      subject={label}
      danger
      invalid={!settled || failed || stops.missing}
      apply={(reason) => {
        const allow = stops.needed ? 'dependents' : undefined;
        return api.DELETE('/namespace', withQuery({ namespace, reason, allow }));
      }}
    >
      {failed && <ErrorNotice error={error} />}
      <Stack role="group" aria-label={t('Plan')} aria-busy={!settled} gap="xs">
        {settled ? stops.field : <Loading />}
      </Stack>
    </ChangeDialog>
  );
}
