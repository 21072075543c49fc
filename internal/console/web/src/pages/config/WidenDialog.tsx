import type { Schemas } from '../../api/client';
import { readRevision, useSnapshot, type ConfigKey } from '../../api/configs';
import { t } from '../../i18n';
import { PlanDialog } from '../../plan/PlanDialog';
import { usePlan } from '../../plan/planner';
import type { Change } from '../../plan/steps';
import { ErrorNotice } from '../../ui/status';
import { useAudience } from './audience';
import { about } from './dialogs';
import { sameItems } from './rules';

interface Props {
  name: ConfigKey;
  gray: Schemas['ConfigGray'];
  revision: number;
}

/** Publishes a revision of a gray content again with another rule, unless somebody has replaced it meanwhile. */
export function WidenDialog({ name, gray, revision }: Props) {
  const { rule = '' } = gray;
  const { target, complete, inputs } = useAudience(name, gray.name, gray);
  const { data: text, error } = useSnapshot(['widened', name, revision], () => readRevision(name, revision));
  const chosen = complete && !sameItems(target!.rule, rule);
  const change: Change | undefined = text && {
    action: 'publish',
    ...name,
    gray: target,
    content: text.content,
    encryptedDataKey: text.encryptedDataKey,
    ifRevision: revision,
  };
  return (
    <PlanDialog
      name="widen"
      action={t('Widen')}
      {...about(name, gray.name)}
      effect={t('The gray text stays as it is. Choose the clients that get it too.')}
      planner={usePlan(chosen && change ? [change] : undefined)}
    >
      <ErrorNotice error={error} />
      {inputs}
    </PlanDialog>
  );
}
