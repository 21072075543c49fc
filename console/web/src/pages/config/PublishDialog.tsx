import { Button, Checkbox, Group, NativeSelect, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useState } from 'react';
import { ApiError, hasStatus, type Schemas } from '../../api/client';
import { changeConfig, readConfig, useSnapshot, type ConfigKey, type Version } from '../../api/configs';
import { refresh } from '../../api/queries';
import { ChangeDialog, closeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { Diff } from '../../editor/Diff';
import { t } from '../../i18n';
import { Loaded, Notice } from '../../ui/status';
import { Hint } from '../../ui/text';
import { AttributeChange } from './dialogs';
import { changedAttributes, type Draft } from './draft';
import { authorOf, grayKind, revisionLabel } from './words';

export function ConflictNotice({ theirs }: { theirs?: Version }) {
  return (
    <Notice tone="warn">
      {theirs
        ? t('{user} published revision {n} while you were editing. Your text does not include that change.', {
            user: authorOf(theirs),
            n: theirs.revision,
          })
        : t('Someone deleted this content while you were editing.')}
    </Notice>
  );
}

const ruleFields = {
  addresses: { label: 'IP addresses', placeholder: '10.0.0.7,10.0.0.8' },
  tag: { label: 'Tag', placeholder: 'blue' },
  labels: { label: 'Labels', placeholder: 'zone=east,version=2' },
} as const;

/** The choice of the clients that get a content. An existing gray content keeps its name. */
function useAudience(gray: string, rule: string) {
  const [fields, bind] = useFields({ kind: gray && grayKind(gray), name: gray, rule });
  const kind = fields.kind as keyof typeof ruleFields | '';
  const names = { '': '', addresses: 'beta', tag: `tag_${fields.rule.trim()}`, labels: fields.name.trim() };
  const choices = [
    { value: '', label: t('All clients') },
    { value: 'addresses', label: t('Gray: by address') },
    { value: 'tag', label: t('Gray: by tag') },
    { value: 'labels', label: t('Gray: by labels') },
  ];
  const misnamed = kind === 'labels' && grayKind(names.labels) !== kind;
  const inputs = (
    <Group align="start" gap="xs">
      <NativeSelect label={t('Publish to')} data={choices} disabled={gray !== ''} {...bind('kind')} />
      {kind === 'labels' && (
        <TextInput
          label={t('Name')}
          required
          disabled={gray !== ''}
          error={misnamed && t('This name is reserved.')}
          {...bind('name')}
        />
      )}
      {kind && (
        <TextInput
          flex="1 1 200px"
          label={t(ruleFields[kind].label)}
          placeholder={ruleFields[kind].placeholder}
          required
          disabled={gray !== '' && kind === 'tag'}
          {...bind('rule')}
        />
      )}
    </Group>
  );
  return { target: kind ? { name: names[kind], rule: fields.rule.trim() } : undefined, misnamed, inputs };
}

interface Props {
  name: ConfigKey;
  /** The name and the rule of the gray content that was edited. */
  gray: string;
  rule?: string;
  draft: Draft;
  onFault: (error: ApiError) => void;
  onTakeTheirs: () => void;
  /** rest is the part of the draft that a gray release leaves unpublished. */
  onPublished: (rest?: Draft) => void;
}

/** Shows what a draft would change, and publishes it over exactly the revision that is shown. */
export function PublishDialog({ name, gray, rule = '', draft, onFault, onTakeTheirs, onPublished }: Props) {
  const { target, misnamed, inputs } = useAudience(gray, rule);
  const [targetName] = useDebouncedValue(target?.name ?? '', 200);
  const [broken, setBroken] = useState(false);
  const [force, setForce] = useState(false);
  const snapshot = useSnapshot(['publish', name, targetName], async () => {
    const edited = (await readConfig(name, gray)).live;
    return { edited, replaced: targetName === gray ? edited : (await readConfig(name, targetName)).live };
  });
  const { edited, replaced } = snapshot.data ?? {};
  const conflict = snapshot.data && (edited?.version.revision ?? 0) !== draft.base;
  const attributes = changedAttributes(draft.attributes, edited?.version);
  const shown = replaced ?? edited;

  const publish = async (reason: string) => {
    const change: Schemas['ConfigChange'] = {
      action: 'publish',
      ...name,
      ...(target ? { gray: target } : Object.fromEntries(attributes)),
      content: draft.content,
      ifRevision: replaced?.version.revision ?? 0,
    };
    try {
      await changeConfig(change, reason, force);
    } catch (error) {
      if (error instanceof ApiError && error.position) {
        setBroken(true);
        onFault(error);
      }
      if (!hasStatus(error, 412)) throw error;
      await snapshot.refetch();
      throw new Error(t('Nothing was published. Check the differences again.'), { cause: error });
    }
    await refresh();
    onPublished(target && attributes.length > 0 ? { ...draft, content: edited?.content ?? '' } : undefined);
  };
  const takeTheirs = () => {
    onTakeTheirs();
    closeDialog();
    void refresh();
  };
  return (
    <ChangeDialog
      wide
      action={conflict && replaced ? t('Publish over revision {n}', { n: replaced.version.revision }) : t('Publish')}
      subject={name.dataId}
      danger={conflict || force}
      invalid={!snapshot.data || misnamed || targetName !== (target?.name ?? '')}
      apply={publish}
      alternative={
        conflict && (
          <Button variant="default" onClick={takeTheirs}>
            {t('Take theirs')}
          </Button>
        )
      }
    >
      {conflict && <ConflictNotice theirs={edited?.version} />}
      <Loaded query={snapshot}>
        {() => (
          <Diff
            before={shown?.content ?? ''}
            after={draft.content}
            beforeLabel={revisionLabel(shown?.version)}
            afterLabel={t('Your text')}
          />
        )}
      </Loaded>
      {conflict && <Hint>{t('Either way nothing is lost: theirs stays in the history, yours on this page.')}</Hint>}
      {!target &&
        attributes.map(([attribute, value]) => (
          <AttributeChange key={attribute} name={attribute} before={edited?.version[attribute]} after={value} />
        ))}
      {inputs}
      {replaced && targetName !== gray && (
        <Notice tone="warn">{t('This replaces the gray content {name} and its rule.', { name: targetName })}</Notice>
      )}
      {broken && (
        <Checkbox label={t('Publish anyway')} checked={force} onChange={(event) => setForce(event.target.checked)} />
      )}
    </ChangeDialog>
  );
}
