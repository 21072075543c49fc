import { Checkbox } from '@mantine/core';
import { useEffect, useState } from 'react';
import type { Schemas } from '../../api/client';
import { readConfig, readDrafts, useSnapshot, type ConfigKey } from '../../api/configs';
import { refresh } from '../../api/queries';
import { Layout } from '../../editor/lines';
import { mask } from '../../editor/secrets';
import { t } from '../../i18n';
import { PlanDialog, type Done } from '../../plan/PlanDialog';
import { usePlan } from '../../plan/planner';
import type { Change, Step, Warning } from '../../plan/steps';
import { ErrorNotice, Notice } from '../../ui/status';
import { Hint } from '../../ui/text';
import { useAudience } from './audience';
import { AttributeChange } from './Comparison';
import { ConflictNotice, MergeButton } from './conflict';
import { about } from './dialogs';
import { changedAttributes, conflictOf, type Edit } from './edits';

/** What has become of an edit. */
export interface Outcome {
  /** The edit, if it was saved as a draft. */
  drafted?: Edit;
  /** The part that a gray release leaves unpublished. */
  rest?: Edit;
  /** The new revision of the content that was edited, if it has one. */
  revision?: number;
}

export interface Entered {
  reason: string;
  asDraft: boolean;
}

interface Props {
  name: ConfigKey;
  /** The name of the gray content that was edited. */
  gray: string;
  /** The clients that are chosen at first. Without it, all are. */
  audience?: Edit['audience'];
  mine: Edit;
  /** What was entered before a merge. */
  entered?: Entered;
  /** Gets the first warning that has a place in the text. */
  onFault: (warning: Warning) => void;
  onMerged: (merged: Edit, complete: boolean, entered: Entered) => void;
  onDone: (outcome: Outcome) => void;
}

/** The number of a new line in which the node has found the mask as a value. */
function maskedLine({ warnings = [] }: Step, content: string, published = '') {
  const { lines } = new Layout(content);
  const isMasked = (text = '') => text.includes(mask) && !published.includes(text);
  return warnings.find(({ fatal, line = 0 }) => fatal && isMasked(lines[line - 1]))?.line;
}

/** Shows what an edit would change, and publishes it over exactly the revisions that are shown. */
export function PublishDialog({ name, gray, audience, mine, entered, onFault, onMerged, onDone }: Props) {
  const { target, complete, inputs } = useAudience(name, gray, audience);
  // The correction of a draft is a draft too, unless the user says otherwise.
  const [asDraft, setAsDraft] = useState(entered?.asDraft ?? mine.draft !== undefined);
  const change: Change = {
    action: 'publish',
    ...name,
    ...(target ? { gray: target } : Object.fromEntries(Object.entries(mine.attributes))),
    content: mine.content,
  };
  const planner = usePlan(complete ? [change] : undefined);
  const step = planner.data?.entries[0]?.step;
  // It is read after each plan that has seen another state, so it has every change that the plan would pass.
  const planned = [step?.replaces?.revision, step?.asOf];
  const snapshot = useSnapshot(['edited', name, gray, planned], () => readEdited(name, gray, mine), {
    enabled: planner.data !== undefined,
    keep: true,
  });
  const edited = snapshot.data?.live;
  const attributes = changedAttributes(mine.attributes, edited?.version);
  const inPlace = step && !step.error && (step.gray?.name ?? '') === gray;
  const conflict = snapshot.data && conflictOf(mine, snapshot.data.summary, gray);
  // A conflict that the node has refused gets its tick from the dialog.
  const [refused, setRefused] = useState<string>();
  const [seen, setSeen] = useState<string>();
  const needsTick = conflict && refused !== JSON.stringify(conflict);
  const ticked = seen === JSON.stringify(conflict);
  const fault = step?.warnings?.find(({ line }) => line);
  useEffect(() => fault && onFault(fault), [fault, onFault]);
  const masked = step && maskedLine(step, mine.content, edited?.content);

  const done = async ({ draft, revision }: Done) => {
    if (draft) return onDone({ drafted: { ...mine, audience: target, draft: draft.id } });
    await refresh();
    const rest = { ...mine, content: edited?.content ?? '', audience: undefined };
    onDone({ rest: target && attributes.length > 0 ? rest : undefined, revision: inPlace ? revision : undefined });
  };
  const reread = async (withTick: boolean) => {
    // The new plan changes the snapshot's key, so its refetch may return the old state.
    const [{ summary }] = await Promise.all([readConfig(name, gray), snapshot.refetch()]);
    if (withTick) setRefused(JSON.stringify(conflictOf(mine, summary, gray)));
  };
  const chosen = { ...mine, audience: complete ? target : mine.audience };
  const mergeButton = (reason: string) =>
    conflict?.theirs && (
      <MergeButton
        name={name}
        gray={gray}
        mine={chosen}
        onMerged={(merged, whole) => onMerged(merged, whole, { reason, asDraft })}
        onCancel={() => onMerged(chosen, true, { reason, asDraft })}
      />
    );
  const overwrites = conflict && inPlace && conflict.field === 'base' && step.replaces;
  return (
    <PlanDialog
      name="publish"
      action={overwrites ? t('Publish over revision {n}', { n: overwrites.revision }) : t('Publish')}
      {...about(name, gray)}
      danger={Boolean(conflict)}
      planner={{ ...planner, current: planner.current && snapshot.isSuccess && !snapshot.isFetching }}
      blocked={Boolean(masked)}
      invalid={needsTick && !ticked}
      replaces={snapshot.data?.resumed ?? (inPlace ? snapshot.data?.retyped : undefined)}
      draftChoice={[asDraft, setAsDraft]}
      typedReason={entered?.reason}
      onConflict={reread}
      onDone={done}
      alternative={conflict && mergeButton}
    >
      <ErrorNotice error={snapshot.error} />
      {conflict && <ConflictNotice conflict={conflict} />}
      {conflict?.theirs && <Hint>{t('“Merge” keeps both changes. Without it, your text undoes theirs.')}</Hint>}
      {needsTick && (
        <Checkbox
          fw={500}
          label={t('I have seen the other change. Go on with mine.')}
          checked={ticked}
          onChange={() => setSeen(ticked ? undefined : JSON.stringify(conflict))}
        />
      )}
      {masked && (
        <Notice tone="bad">
          {t('Line {n} has the mask in place of a secret, and cannot be published. Write the real value.', {
            n: masked,
          })}
        </Notice>
      )}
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

/** The present state of what was edited, and the waiting draft that the edit has resumed, or else the user's own of the same content. */
async function readEdited(name: ConfigKey, gray: string, { draft }: Edit) {
  const [state, drafts] = await Promise.all([readConfig(name, gray), readDrafts(name.namespace)]);
  const isSame = (change: Schemas['ConfigDraftChange']) =>
    change.group === name.group && change.dataId === name.dataId && (change.gray?.name ?? '') === gray;
  return {
    ...state,
    resumed: drafts.find(({ id }) => id === draft)?.id,
    retyped: drafts.findLast(({ own, changes }) => own && changes.length === 1 && isSame(changes[0]!))?.id,
  };
}
