import { Checkbox, Stack } from '@mantine/core';
import { useSet } from '@mantine/hooks';
import { useState, type ComponentProps } from 'react';
import { ApiError, hasStatus } from '../api/client';
import { useMayUseConfigs } from '../api/session';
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

type Frame = Omit<ComponentProps<typeof ChangeDialog>, 'apply' | 'undo' | 'next' | 'report' | 'invalid'>;

interface Props extends Frame {
  planner: Planner;
  /** Shows a table, also for one entry. */
  list?: boolean;
  /** A configuration that exists and differs is left alone unless the user ticks it. */
  askToOverwrite?: boolean;
  /** After the plan has proved outdated. */
  onConflict?: () => Promise<unknown>;
  /** After the change has been published, or saved as a draft. */
  onDone?: (drafted: boolean) => unknown;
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

/** Every change of configurations passes through this dialog: it shows the server's plan, and commits or drafts exactly that. */
export function PlanDialog({ planner, list, askToOverwrite, onConflict, onDone, blocked, children, ...frame }: Props) {
  const ticked = useSet<string>();
  const tick = (id: string) => ({
    checked: ticked.has(id),
    onChange: () => (ticked.has(id) ? ticked.delete(id) : ticked.add(id)),
  });
  const overwriteId = ({ name, step }: Entry) => (step ? overwriteOf(step) : name);
  const needsTick = (entry: Entry) => Boolean(askToOverwrite) && entry.outcome === 'updated';
  const chosen = (planner.data?.entries ?? []).filter(
    (entry) => !['refused', 'skipped'].includes(entry.outcome) && (!needsTick(entry) || ticked.has(overwriteId(entry))),
  );
  const steps = chosen.flatMap(({ step }) => step ?? []);
  const consent = planner.data && !blocked ? consentOf(planner.data) : undefined;
  const stops = useStops(consent, planner.data?.entries.map(overwriteId));
  const tooLarge = copiesTooMuch(steps);
  const idle = chosen.every(({ outcome, step }) => outcome === 'unchanged' && step?.action !== 'promote');
  const [wantsDraft, setWantsDraft] = useState(false);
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

  const reread = async () => void (await Promise.all([planner.refetch(), onConflict?.()]));
  const apply = async (reason: string) => {
    const allow = allowFor(steps);
    try {
      const report = drafting
        ? reportOfDraft(await draft!(chosen, allow, reason), planner.data!.entries, chosen)
        : reportOf(await planner.data!.commit(chosen, allow, reason));
      await onDone?.(Boolean(drafting));
      return report;
    } catch (error) {
      if (hasStatus(error, 412))
        throw new ApiError(t('Someone else changed this meanwhile. Check the plan again.'), 412);
      if (hasStatus(error, 409)) await reread();
      throw error;
    }
  };
  return (
    <ChangeDialog
      wide
      {...frame}
      {...asDraft}
      danger={!drafting && (frame.danger || stops.needed)}
      invalid={blocked || cannotDraft || !planner.current || idle || tooLarge || stops.missing}
      apply={apply}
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
