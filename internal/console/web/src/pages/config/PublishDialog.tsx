import { Button } from '@mantine/core';
import { useEffect } from 'react';
import { readConfig, useSnapshot, type ConfigKey, type Version } from '../../api/configs';
import { refresh } from '../../api/queries';
import { closeDialog } from '../../change/ChangeDialog';
import { t } from '../../i18n';
import { PlanDialog } from '../../plan/PlanDialog';
import { usePlan } from '../../plan/planner';
import type { Change, Warning } from '../../plan/steps';
import { ErrorNotice, Notice } from '../../ui/status';
import { Hint } from '../../ui/text';
import { useAudience } from './audience';
import { AttributeChange } from './Comparison';
import { about } from './dialogs';
import { changedAttributes, staleBase, type Edit } from './edits';
import { authorOf } from './words';

export function ConflictNotice({ mine, theirs }: { mine: Edit; theirs?: Version }) {
  if (mine.base === staleBase)
    return (
      <Notice tone="warn">
        {t('Your text comes from a stale draft, and does not include what was changed after it.')}
      </Notice>
    );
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

interface Props {
  name: ConfigKey;
  /** The name of the gray content that was edited. */
  gray: string;
  /** The clients that are chosen at first. Without it, all are. */
  audience?: Edit['audience'];
  mine: Edit;
  /** Gets the first warning that has a place in the text. */
  onFault: (warning: Warning) => void;
  /** Takes the edit out of the editor, and keeps it on the page. */
  onSetAside: (edit: Edit) => void;
  /** rest is the part of the edit that a gray release leaves unpublished. */
  onPublished: (rest?: Edit) => void;
}

/** Shows what an edit would change, and publishes it over exactly the revision that is shown. */
export function PublishDialog({ name, gray, audience, mine, onFault, onSetAside, onPublished }: Props) {
  const { target, complete, inputs } = useAudience(name, gray, audience);
  const snapshot = useSnapshot(['edited', name, gray], () => readConfig(name, gray));
  const edited = snapshot.data?.live;
  const attributes = changedAttributes(mine.attributes, edited?.version);
  const change: Change = {
    action: 'publish',
    ...name,
    ...(target ? { gray: target } : Object.fromEntries(Object.entries(mine.attributes))),
    content: mine.content,
  };
  const planner = usePlan(complete ? [change] : undefined);
  const step = planner.data?.entries[0]?.step;
  const inPlace = step && !step.error && (step.gray?.name ?? '') === gray;
  const theirs = inPlace ? step.replaces : edited?.version;
  const conflict = snapshot.data && (theirs?.revision ?? 0) !== mine.base;
  const fault = step?.warnings?.find(({ line }) => line);
  useEffect(() => fault && onFault(fault), [fault, onFault]);

  const done = async (drafted: boolean) => {
    if (drafted) return onSetAside({ ...mine, audience: target });
    await refresh();
    const rest = { ...mine, content: edited?.content ?? '', audience: undefined };
    onPublished(target && attributes.length > 0 ? rest : undefined);
  };
  const takeTheirs = () => {
    onSetAside(mine);
    closeDialog();
    void refresh();
  };
  const takeTheirsButton = () => (
    <Button variant="default" onClick={takeTheirs}>
      {t('Take theirs')}
    </Button>
  );
  return (
    <PlanDialog
      name="publish"
      action={conflict && step?.replaces ? t('Publish over revision {n}', { n: step.replaces.revision }) : t('Publish')}
      {...about(name, gray)}
      danger={conflict}
      planner={{ ...planner, current: planner.current && snapshot.isSuccess }}
      onConflict={snapshot.refetch}
      onDone={done}
      alternative={conflict ? takeTheirsButton : undefined}
    >
      <ErrorNotice error={snapshot.error} />
      {conflict && <ConflictNotice mine={mine} theirs={theirs} />}
      {conflict && <Hint>{t('Either way nothing is lost: theirs stays in the history, yours on this page.')}</Hint>}
      {inputs}
      {step?.gray && step.replaces && !inPlace && (
        <Notice tone="warn">
          {t('This replaces the gray content {name} and its rule.', { name: step.gray.name })}
        </Notice>
      )}
      {!target &&
        attributes.map(([attribute, value]) => (
          <AttributeChange key={attribute} name={attribute} before={edited?.version[attribute]} after={value} />
        ))}
    </PlanDialog>
  );
}
