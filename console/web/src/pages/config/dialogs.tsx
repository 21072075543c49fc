import { Box, Modal, Stack, TextInput } from '@mantine/core';
import { useLocation } from 'wouter';
import { hasStatus, type Schemas } from '../../api/client';
import {
  changeConfig,
  readConfig,
  readHistory,
  readRevision,
  useSnapshot,
  type ConfigKey,
  type Version,
} from '../../api/configs';
import { maxRows, useApi } from '../../api/queries';
import { configLink } from '../../app/location';
import { ChangeDialog, closeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { Diff } from '../../editor/Diff';
import { t } from '../../i18n';
import { formatCount, revealControls } from '../../i18n/format';
import { NamespaceSelect } from '../../ui/filters';
import { Loaded, Notice } from '../../ui/status';
import { UserText } from '../../ui/text';
import { attributeLabels, type Attribute } from './draft';
import { Unanswered } from './Rollout';
import { audienceOf, isEncrypted, revisionLabel } from './words';

type Config = Schemas['Config'];

const attributeNames = Object.keys(attributeLabels) as Attribute[];

/** How two versions differ in their contents and, between formal ones, in their attributes. */
function Comparison({ before, after }: { before?: Config; after?: Config }) {
  const formal = before && after && !before.version.gray && !after.version.gray;
  const changed = attributeNames.filter((name) => formal && before.version[name] !== after.version[name]);
  return (
    <>
      <Diff
        before={before?.content ?? ''}
        after={after?.content ?? ''}
        beforeLabel={revisionLabel(before?.version)}
        afterLabel={revisionLabel(after?.version)}
      />
      {changed.map((name) => (
        <AttributeChange key={name} name={name} before={before?.version[name]} after={after?.version[name]} />
      ))}
    </>
  );
}

export function AttributeChange({ name, before, after }: { name: Attribute; before?: string; after?: string }) {
  return (
    <div>
      <b>{t(attributeLabels[name])}:</b> <UserText text={before || '–'} /> → <UserText text={after || '–'} />
    </div>
  );
}

/** What one write changed. Without the version before, it shows the whole content. */
export function VersionDialog({ name, version, before }: { name: ConfigKey; version: Version; before?: Version }) {
  const read = (of?: Version) => (of && !of.deleted ? readRevision(name, of.revision) : undefined);
  const snapshot = useSnapshot(['version', name, version.revision], () => Promise.all([read(before), read(version)]));
  const title = <b>{revisionLabel(version)}</b>;
  return (
    <Modal opened onClose={closeDialog} title={title} size={960} closeButtonProps={{ 'aria-label': t('Close') }}>
      <Stack>
        <Loaded query={snapshot}>{([older, newer]) => <Comparison before={older} after={newer} />}</Loaded>
      </Stack>
    </Modal>
  );
}

/** Publishes an earlier version again; without one, the last content of a deleted configuration. */
export function RollbackDialog({ name, version }: { name: ConfigKey; version?: Version }) {
  const snapshot = useSnapshot(['rollback', name, version?.revision], async () => {
    const kept = version ? [version] : (await readHistory(name)).filter(({ deleted }) => !deleted);
    const wanted = kept.find(({ gray }) => !gray) ?? kept[0];
    if (!wanted) throw new Error(t('The history holds no content.'));
    const { live } = await readConfig(name, wanted.gray?.name ?? '');
    return { before: live, after: await readRevision(name, wanted.revision) };
  });
  const { before, after } = snapshot.data ?? {};
  const change = { ...name, revision: after?.version.revision, ifRevision: before?.version.revision ?? 0 };
  const gray = after?.version.gray;
  return (
    <ChangeDialog
      wide
      action={version ? t('Roll back') : t('Restore')}
      subject={name.dataId}
      effect={
        gray
          ? t('This publishes a gray content again: {audience}.', { audience: revealControls(audienceOf(gray)) })
          : t('This content and its attributes are published as a new revision.')
      }
      invalid={!after}
      apply={(reason) => changeConfig({ action: 'rollback', ...change }, reason).catch(rereading(snapshot))}
    >
      <Loaded query={snapshot}>{(pair) => <Comparison {...pair} />}</Loaded>
    </ChangeDialog>
  );
}

/** After a conflict, a dialog shows the new state along with the error. */
const rereading = (snapshot: { refetch: () => Promise<unknown> }) => async (error: unknown) => {
  if (hasStatus(error, 412)) await snapshot.refetch();
  throw error;
};

export function PromoteDialog({ name, gray }: { name: ConfigKey; gray: string }) {
  const snapshot = useSnapshot(['promote', name, gray], async () => {
    const [formal, candidate] = await Promise.all([readConfig(name, ''), readConfig(name, gray)]);
    if (!candidate.live) throw new Error(t('This gray release has ended, or never began.'));
    return { before: formal.live, after: candidate.live };
  });
  const { before, after } = snapshot.data ?? {};
  const change = { ...name, revision: after?.version.revision, ifRevision: before?.version.revision ?? 0 };
  return (
    <ChangeDialog
      wide
      action={t('Promote')}
      subject={gray}
      effect={t('The gray content becomes the formal one, and its gray release ends.')}
      invalid={!after}
      apply={(reason) =>
        changeConfig({ action: 'promote', gray: { name: gray }, ...change }, reason).catch(rereading(snapshot))
      }
    >
      <Loaded query={snapshot}>{(pair) => <Comparison {...pair} />}</Loaded>
    </ChangeDialog>
  );
}

/** Deletes a configuration or ends a gray release, after naming the listeners that it concerns. */
export function DeleteDialog({ name, version }: { name: ConfigKey; version?: Version }) {
  const gray = version?.gray && { name: version.gray.name };
  const rollout = useApi('/config/rollout', { ...name, limit: maxRows });
  return (
    <ChangeDialog
      action={gray ? t('End') : t('Delete')}
      subject={gray?.name ?? name.dataId}
      effect={
        gray
          ? t('Its clients return to the formal content, or to another gray one that matches.')
          : t('Its gray releases end too. It can be restored from its history for up to 30 days.')
      }
      danger
      invalid={!rollout.data}
      apply={(reason) => changeConfig({ action: 'delete', ...name, gray, ifRevision: version?.revision ?? 0 }, reason)}
    >
      <Loaded query={rollout}>
        {({ listeners, total, unanswered }) => {
          const concerned = listeners.filter((listener) => !gray || listener.gray?.name === gray.name);
          return (
            <>
              {concerned.length === 0 ? (
                <Notice tone="plain">{t('No client listens to this content.')}</Notice>
              ) : (
                <Notice tone="warn">
                  {t('Clients that listen to it: {n}', { n: formatCount(gray ? concerned.length : total) })}
                  <Box fw={400} mah={160} tabIndex={0} style={{ overflowY: 'auto' }}>
                    {concerned.map(({ address, node }, i) => (
                      <div key={i}>
                        <UserText text={address} /> ({node})
                      </div>
                    ))}
                  </Box>
                </Notice>
              )}
              <Unanswered members={unanswered} />
            </>
          );
        }}
      </Loaded>
    </ChangeDialog>
  );
}

/** Copies the formal content and its attributes to a key that holds none. */
export function CloneDialog({ name, revision }: { name: ConfigKey; revision: number }) {
  const [, navigate] = useLocation();
  const [fields, bind] = useFields({ ...name });
  const target = { namespace: fields.namespace, group: fields.group.trim(), dataId: fields.dataId.trim() };
  const clone = async (reason: string) => {
    const { content, version, encryptedDataKey = '' } = await readRevision(name, revision);
    const attributes = Object.fromEntries(attributeNames.map((attribute) => [attribute, version[attribute]]));
    const change = { ...target, ...attributes, content, encryptedDataKey, ifRevision: 0 };
    // Forced, as the content is published already.
    await changeConfig({ action: 'publish', ...change }, reason, true).catch((error) => {
      throw hasStatus(error, 412) ? new Error(t('This configuration exists already.')) : error;
    });
    navigate(configLink(target));
  };
  return (
    <ChangeDialog
      action={t('Clone')}
      subject={name.dataId}
      effect={t('Copies the published content and its attributes, without gray contents and history.')}
      apply={clone}
    >
      <NamespaceSelect label={t('Namespace')} data-autofocus {...bind('namespace')} />
      <TextInput label={t('Group')} required {...bind('group')} />
      <TextInput label={t('Data ID')} required disabled={isEncrypted(name.dataId)} {...bind('dataId')} />
    </ChangeDialog>
  );
}
