import { Stack } from '@mantine/core';
import { api, hasStatus, withQuery, type Schemas } from '../../api/client';
import { readNow, unlessAbsent } from '../../api/present';
import { basisOf } from '../../change/basis';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useStops } from '../../change/stops';
import { ErrorNotice, Loading, Notice } from '../../ui/status';
import { UserText } from '../../ui/text';
import { usePlan } from '../service/plans';
import { readNamespace } from './read';
import { t } from './words';

const isAccess = ({ kind }: Schemas['NamespaceDependent']) => kind !== 'draft' && kind !== 'history';

export function DeleteNamespace({ seen, label }: { seen: Schemas['Namespace']; label: string }) {
  const namespace = seen.id;
  const { plan, error, settled } = usePlan('/namespace/plan', { namespace }, true);
  const tooOld = hasStatus(error, 404);
  const outlasting = (plan?.keepsAccess && plan.dependents?.filter(isAccess)) || [];
  const blocked = outlasting.length > 0;
  const stops = useStops(tooOld ? {} : plan, namespace);
  const failed = Boolean(error) && !tooOld;
  const basis = basisOf({
    seen: { ...seen, plan },
    async read() {
      const [present, plan] = await Promise.all([
        readNamespace(namespace),
        unlessAbsent(readNow('/namespace/plan', { namespace })),
      ]);
      return present && { ...present, plan };
    },
    values: ({ name, description, plan }) => ({
      [t('Name')]: name,
      [t('Description')]: description,
      [t('Ends with it')]: plan?.dependents?.map(({ name }) => name).join(', '),
    }),
    tag: ({ plan }) => plan?.tag,
    isMine: (present) => !present,
  });
  return (
    <ChangeDialog
      name="delete-namespace"
      action={t('Delete')}
      subject={label}
      danger
      invalid={!settled || failed || blocked || stops.missing}
      basis={settled && !failed ? basis : undefined}
      apply={(reason, condition) => {
        const allow = stops.needed ? 'dependents' : undefined;
        return api.DELETE('/namespace', { ...withQuery({ namespace, reason, allow }), ...condition });
      }}
    >
      {failed && <ErrorNotice error={error} />}
      <Stack role="group" aria-label={t('Plan')} aria-busy={!settled} gap="xs">
        {!settled && <Loading />}
        {settled && !blocked && stops.field}
        {blocked && (
          <Notice tone="bad">
            {t('Until all nodes are upgraded, this access would outlast the namespace. Remove it first:')}{' '}
            <UserText text={outlasting.map(({ name }) => name).join(', ')} max={600} />
          </Notice>
        )}
      </Stack>
    </ChangeDialog>
  );
}
