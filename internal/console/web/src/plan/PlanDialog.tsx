import { Checkbox, Stack } from '@mantine/core';
import { useSet } from '@mantine/hooks';
import { useRef, useState, type ComponentProps } from 'react';
import { ApiError, hasStatus, type Schemas } from '../api/client';
import { useCaller, useMayUseConfigs } from '../api/session';
import type { Report } from '../change/announce';
import { ChangeDialog } from '../change/ChangeDialog';
import { stopsToTick, useStops, type Consent } from '../change/stops';
import { MaskedLines } from '../editor/Diff';
import { t } from '../i18n';
import { formatCount, revealControls } from '../i18n/format';
import { ErrorNotice, Loaded, Notice } from '../ui/status';
import type { Entry, Plan, Planner } from './planner';
import { PlanView } from './PlanView';
import { reportOf, reportOfDraft } from './report';
import { allowFor, copiesTooMuch, maxWriteMiB, overwriteOf } from './steps';
import { findCommit, watchDrafts } from './stored';

type Frame = Omit<ComponentProps<typeof ChangeDialog>, 'apply' | 'undo' | 'next' | 'report' | 'isStored' | 'reread'>;

/** The draft that a change was saved as, or else the revision that its first entry has got. */
export interface Done {
  draft?: Schemas['ConfigDraft'];
  revision?: number;
}

interface Props extends Frame {
  planner: Planner;
  /** Shows a table, also for one entry. */
  list?: boolean;
  /** A configuration that exists and differs is left alone unless the user ticks it. */
  askToOverwrite?: boolean;
  /** After the plan has proved outdated. withTick says that the dialog now asks whether to go on. */
  onConflict?: (withTick: boolean) => Promise<unknown>;
  /** After the change has been published, or saved as a draft, also if the dialog has been closed. */
  onDone?: (done: Done) => unknown;
  /** The user's waiting draft that a new one takes the place of, unless the user unticks that. */
  replaces?: number;
  /** Whether the change is to be a draft, for a dialog that keeps this choice itself. */
  draftChoice?: [wanted: boolean, choose: (wanted: boolean) => void];
  /** The plan can be read, but not carried out. */
  blocked?: boolean;
}

/** The node's lists, without what the dialog has already: it confirms a deletion, and shows each warning at its entry. */
function consentOf({ errors, stops, questions, strictStops, entries }: Plan): Consent {
  const warnings = entries.flatMap(({ step }) => step?.warnings ?? []);
  const shown = new Set<string>(['absent-member', ...warnings.map(({ code }) => code)]);
  return {
    errors,
    stops,
    questions: questions?.filter(({ name }) => name !== 'in-use'),
    strictStops: strictStops?.filter(({ name }) => !shown.has(name)),
  };
}

const isLeftOut = ({ outcome }: Entry) => outcome === 'refused' || outcome === 'skipped';
const isIdle = ({ outcome, step }: Entry) => outcome === 'unchanged' && step?.action !== 'promote';

const outdated = () => new ApiError(t('Someone else changed this meanwhile. Check the plan again.'), 412);

/** Every change of configurations passes through this dialog: it shows the server's plan, and commits or drafts exactly that. */
export function PlanDialog(props: Props) {
  const {
    planner,
    list,
    askToOverwrite,
    onConflict,
    onDone,
    replaces: waiting,
    draftChoice,
    blocked,
    children,
    ...frame
  } = props;
  const ticked = useSet<string>();
  const tick = (id: string) => ({
    checked: ticked.has(id),
    onChange: () => (ticked.has(id) ? ticked.delete(id) : ticked.add(id)),
  });
  const overwriteId = ({ name, step }: Entry) => (step ? overwriteOf(step) : name);
  const needsTick = (entry: Entry) => Boolean(askToOverwrite) && entry.outcome === 'updated';
  const chosen = (planner.data?.entries ?? []).filter(
    (entry) => !isLeftOut(entry) && (!needsTick(entry) || ticked.has(overwriteId(entry))),
  );
  const steps = chosen.flatMap(({ step }) => step ?? []);
  const consent = planner.data && !blocked ? consentOf(planner.data) : undefined;
  const stops = useStops(consent, planner.data?.entries.map(overwriteId));
  const tooLarge = copiesTooMuch(steps);
  const idle = chosen.every(isIdle);
  const ownChoice = useState(false);
  const [wantsDraft, setWantsDraft] = draftChoice ?? ownChoice;
  const [replacing, setReplacing] = useState(true);
  const replaces = replacing ? waiting : undefined;
  const [maskedLines, setMaskedLines] = useState(0);
  const writes = useMayUseConfigs('w');
  const draft = planner.data?.draft;
  const needsApproval = draft && (!writes || steps.some(({ warnings }) => warnings?.some((warning) => warning.draft)));
  const drafting = needsApproval || wantsDraft;
  const cannotDraft = wantsDraft && planner.data && !draft;
  const asDraft = drafting && {
    action: t('Save draft'),
    title: t('Draft: {change}', { change: `${frame.action} ${revealControls(frame.subject)}` }),
  };

  const { user } = useCaller();
  const findDraft = useRef<() => Promise<Done['draft']>>(undefined);
  const drafted = async (made: Schemas['ConfigDraft']) => {
    await onDone?.({ draft: made });
    return reportOfDraft(made, planner.data!.entries, chosen);
  };
  const committed = async (entries: Entry[]) => {
    await onDone?.({ revision: entries[0]?.revision });
    return reportOf(entries);
  };
  const send = async (reason: string) => {
    const allow = allowFor(steps);
    if (!drafting) return committed(await planner.data!.commit(chosen, allow, reason));
    findDraft.current = await watchDrafts(steps, reason, user);
    return drafted(await draft!(chosen, allow, reason, replaces));
  };
  const apply = async (reason: string) => {
    try {
      return await send(reason);
    } catch (error) {
      if (drafting && replaces && hasStatus(error, 404))
        throw new ApiError(t('Draft {id} has been decided meanwhile. Check the plan again.', { id: replaces }), 412);
      // What a plan has found, and its commit does not, has been deleted meanwhile.
      if (hasStatus(error, 412) || hasStatus(error, 404)) throw outdated();
      if (hasStatus(error, 409)) await Promise.all([planner.refetch(), onConflict?.(false)]);
      throw error;
    }
  };
  const reread = async () => {
    const entries = (await planner.refetch())?.entries ?? [];
    const canGoOn = entries.some((entry) => !isLeftOut(entry) && !isIdle(entry));
    await onConflict?.(canGoOn);
    if (!canGoOn) throw outdated();
    return null;
  };
  const isStored = async (): Promise<Report | false> => {
    if (drafting) {
      const made = await findDraft.current?.();
      return made ? drafted(made) : false;
    }
    const plan = planner.data!;
    const version = plan.isStored ? undefined : await findCommit(steps, user);
    if (!version && !(await plan.isStored?.())) return false;
    const asDone = (entry: Entry): Entry =>
      chosen.includes(entry) ? { ...entry, revision: version?.revision } : { ...entry, outcome: 'skipped' };
    return committed(plan.entries.map(asDone));
  };
  return (
    <ChangeDialog
      wide
      {...frame}
      {...asDraft}
      danger={!drafting && (frame.danger || stops.needed)}
      invalid={frame.invalid || blocked || cannotDraft || !planner.current || idle || tooLarge || stops.missing}
      apply={apply}
      isStored={steps.some(({ hidden }) => hidden) ? undefined : isStored}
      reread={reread}
      report={(report) => report}
    >
      {children}
      {planner.error ? (
        <ErrorNotice error={planner.error} />
      ) : (
        <Loaded query={planner}>
          {(plan) =>
            plan && (
              <Stack role="group" aria-label={t('Plan')} aria-busy={!planner.current} gap="sm">
                <MaskedLines value={setMaskedLines}>
                  <PlanView
                    plan={plan}
                    list={list}
                    asked={stopsToTick(consent)}
                    overwrite={(entry) => (needsTick(entry) ? tick(overwriteId(entry)) : undefined)}
                  />
                </MaskedLines>
                {tooLarge && !idle && (
                  <Notice tone="bad">
                    {t(
                      'One clone can copy at most {n} MiB, and these configurations are larger. Select fewer, or export and import them.',
                      { n: maxWriteMiB },
                    )}
                  </Notice>
                )}
                {stops.field}
              </Stack>
            )
          }
        </Loaded>
      )}
      {(draft || wantsDraft) && !needsApproval && (
        <Checkbox
          label={t('Save as a draft instead of publishing')}
          checked={wantsDraft}
          onChange={({ target }) => setWantsDraft(target.checked)}
        />
      )}
      {cannotDraft && (
        <Notice tone="bad">{t('This change cannot be drafted: your account may not read what it replaces.')}</Notice>
      )}
      {drafting && !cannotDraft && (
        <Notice tone="plain">
          {needsApproval && t('This change needs an approval by another person.')}{' '}
          {t('A draft publishes nothing until it is approved.')}
        </Notice>
      )}
      {drafting && waiting && (
        <Checkbox
          label={t('Replace my waiting draft {id}, whose text is then gone', { id: waiting })}
          checked={replacing}
          onChange={({ target }) => setReplacing(target.checked)}
        />
      )}
      {maskedLines > 0 && (
        <Notice tone="warn">
          {t('Changed lines that are masked in the diff above: {n}. “Show secrets” reveals them.', {
            n: formatCount(maskedLines),
          })}
        </Notice>
      )}
    </ChangeDialog>
  );
}
