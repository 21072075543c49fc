import { Group, TextInput } from '@mantine/core';
import type { ConfigKey } from '../../api/configs';
import { useNamespaceLabel } from '../../app/namespaces';
import { useFields } from '../../change/fields';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { PlanDialog } from '../../plan/PlanDialog';
import { usePlan } from '../../plan/planner';
import { NamespaceSelect } from '../../ui/filters';
import { maxName, UserText } from '../../ui/text';

interface Props {
  namespace: string;
  /** All in that namespace. */
  configs: ConfigKey[];
  onDone: () => void;
}

const subjectOf = (configs: ConfigKey[]) =>
  configs.length === 1 ? configs[0]!.dataId : t('{n} configurations', { n: formatCount(configs.length) });

export function BatchCloneDialog({ namespace, configs, onDone }: Props) {
  const label = useNamespaceLabel();
  const [fields, bind] = useFields({ namespace, group: '' });
  const group = fields.group.trim();
  const changes = configs.map((from) => ({
    action: 'clone' as const,
    ...from,
    namespace: fields.namespace,
    group: group || from.group,
    from,
  }));
  const chosen = fields.namespace !== namespace || group !== '';
  return (
    <PlanDialog
      name="clone-configs"
      list
      action={t('Clone')}
      subject={subjectOf(configs)}
      place={<UserText text={label(namespace) + (chosen ? ` → ${label(fields.namespace)}` : '')} max={maxName} />}
      effect={t('Choose the target. What exists there and differs is overwritten only if you tick it.')}
      planner={usePlan(chosen ? changes : undefined)}
      askToOverwrite
      onStored={onDone}
    >
      <Group align="start" gap="xs">
        <NamespaceSelect flex="1 1 200px" label={t('Namespace')} data-autofocus {...bind('namespace')} />
        <TextInput flex="1 1 200px" label={t('Group')} placeholder={t('The same as now')} {...bind('group')} />
      </Group>
    </PlanDialog>
  );
}

export function BatchDeleteDialog({ namespace, configs, onDone }: Props) {
  return (
    <PlanDialog
      name="delete-configs"
      list
      danger
      action={t('Delete')}
      subject={subjectOf(configs)}
      place={<UserText text={useNamespaceLabel()(namespace)} max={maxName} />}
      effect={t('Their gray releases end too. They can be restored from their history for up to 30 days.')}
      planner={usePlan(configs.map((config) => ({ action: 'delete', ...config })))}
      onStored={onDone}
    />
  );
}
