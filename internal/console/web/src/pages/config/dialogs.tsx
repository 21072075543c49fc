import { Group, TextInput } from '@mantine/core';
import { useLocation } from 'wouter';
import type { ConfigKey, Version } from '../../api/configs';
import { configLink } from '../../app/location';
import { useFields } from '../../change/fields';
import { t } from '../../i18n';
import { revealControls } from '../../i18n/format';
import { PlanDialog } from '../../plan/PlanDialog';
import { usePlan } from '../../plan/planner';
import { NamespaceSelect } from '../../ui/filters';
import { Place } from '../../ui/registry';
import { audienceOf, isEncrypted } from './words';

/** What the title of a dialog says about the configuration, or one of its gray contents, that it changes. */
export const about = (name: ConfigKey, gray?: string) => ({
  subject: gray ? `${name.dataId} (${gray})` : name.dataId,
  place: <Place of={name} />,
});

/** A gray version goes to the clients of its rule and leaves the formal content alone, so that is no rollback. */
export const rollbackLabel = ({ gray }: Version) => (gray ? t('Republish as gray') : t('Roll back'));

/** Publishes an earlier version again; without one, the last content of a deleted configuration. */
export function RollbackDialog({ name, version }: { name: ConfigKey; version?: Version }) {
  const gray = version?.gray;
  return (
    <PlanDialog
      name={version ? 'roll-back' : 'restore-config'}
      action={version ? rollbackLabel(version) : t('Restore')}
      {...about(name, gray?.name)}
      effect={
        gray
          ? t('This publishes a gray content again: {audience}.', { audience: revealControls(audienceOf(gray)) })
          : t('This content and its attributes are published as a new revision.')
      }
      planner={usePlan([
        { action: 'rollback', ...name, revision: version?.revision, ifRevision: version ? undefined : 0 },
      ])}
    />
  );
}

export function PromoteDialog({ name, gray }: { name: ConfigKey; gray: string }) {
  return (
    <PlanDialog
      name="promote"
      action={t('Promote')}
      {...about(name, gray)}
      effect={t('The gray content becomes the formal one, and its gray release ends.')}
      planner={usePlan([{ action: 'promote', ...name, gray: { name: gray } }])}
    />
  );
}

/** Deletes a configuration or ends a gray release. */
export function DeleteDialog({ name, gray }: { name: ConfigKey; gray?: string }) {
  return (
    <PlanDialog
      name={gray ? 'end-gray' : 'delete-config'}
      wide={false}
      action={gray ? t('End') : t('Delete')}
      {...about(name, gray)}
      effect={
        gray
          ? t('Its clients return to the formal content, or to another gray one that matches.')
          : t('Its gray releases end too. It can be restored from its history for up to 30 days.')
      }
      danger
      planner={usePlan([{ action: 'delete', ...name, gray: gray ? { name: gray } : undefined }])}
    />
  );
}

/** Copies the formal content and its attributes to another key. */
export function CloneDialog({ name }: { name: ConfigKey }) {
  const [, navigate] = useLocation();
  const [fields, bind] = useFields({ ...name });
  const target = { namespace: fields.namespace, group: fields.group.trim(), dataId: fields.dataId.trim() };
  const complete = target.group && target.dataId && configLink(target) !== configLink(name);
  return (
    <PlanDialog
      name="clone-config"
      action={t('Clone')}
      subject={name.dataId}
      place={
        <>
          <Place of={name} />
          {complete && (
            <>
              {' '}
              → <Place of={target} />
            </>
          )}
        </>
      }
      effect={t('Copies the published content and its attributes, without gray contents and history.')}
      planner={usePlan(complete ? [{ action: 'clone', ...target, from: name }] : undefined)}
      askToOverwrite
      onStored={() => navigate(configLink(target))}
    >
      <Group align="start" gap="xs">
        <NamespaceSelect flex="1 1 200px" label={t('Namespace')} data-autofocus {...bind('namespace')} />
        <TextInput flex="1 1 200px" label={t('Group')} required {...bind('group')} />
        <TextInput
          flex="1 1 200px"
          label={t('Data ID')}
          required
          disabled={isEncrypted(name.dataId)}
          {...bind('dataId')}
        />
      </Group>
    </PlanDialog>
  );
}
