// The open gray releases of a configuration, each with the verdict on its canaries from the plan of its promotion.
import { useQueries } from '@tanstack/react-query';
import { useEffect } from 'react';
import { api, bodyOf, type Schemas } from '../../api/client';
import type { ConfigKey, Version } from '../../api/configs';
import { pace, queryClient, requestDeadline } from '../../api/queries';
import { t } from '../../i18n';
import { sentence } from '../../i18n/sentences';
import { silenceOf, warningOf } from '../../plan/words';
import type { Tone } from '../../ui/status';
import { grayKind } from './words';

export interface Verdict {
  tone: Tone;
  text: string;
  /** The listeners that hold the gray text, if that is known. */
  holders?: number;
}

export interface Release {
  gray: Schemas['ConfigGray'];
  version: Version;
  verdict: Verdict;
}

/** For what the list of listeners does not show, such as a restart or a lost instance. */
const verdictPollMs = 10_000;

async function planPromotion(key: ConfigKey, name: string) {
  const body = { changes: [{ action: 'promote' as const, ...key, gray: { name } }], allow: ['later-change'] };
  const plan = await bodyOf(api.POST('/configs/plan', { body, signal: requestDeadline() }));
  const { canaries, error } = plan.steps[0]!;
  return canaries ? plan : new Error(error?.message);
}

/** The node's stops and doubts about a promotion, in the user's language as far as its plan has the facts. */
function doubtsOf({ steps, stops = [], strictStops = [], unanswered = [] }: Schemas['ConfigPlan']) {
  const step = steps[0]!;
  const texts = [...stops, ...strictStops].map(({ name, message }) => {
    if (name === 'absent-member') return silenceOf(unanswered);
    const warning = step.warnings?.find((one) => one.code === name && message.includes(one.message));
    return warning ? warningOf(warning, step) : message;
  });
  return [...new Set(texts)];
}

function verdictOn(gray: string, plan?: Schemas['ConfigPlan'] | Error): Verdict {
  if (!plan) return { tone: 'plain', text: t('Checking the canaries…') };
  if (plan instanceof Error)
    return {
      tone: 'warn',
      text: t('The canaries could not be checked. {error}', { error: sentence(plan.message) }),
    };
  const { holders, lost } = plan.steps[0]!.canaries!;
  if (!plan.stops) return { tone: 'warn', text: t('This node is too old to judge the canaries.'), holders };
  const doubts = doubtsOf(plan);
  if (doubts.length > 0) return { tone: lost > 0 ? 'bad' : 'warn', text: doubts.join(' '), holders };
  if (grayKind(gray) !== 'addresses')
    return {
      tone: 'plain',
      text: t('This rule lists no addresses, so a canary that has gone is not noticed.'),
      holders,
    };
  return { tone: 'good', text: t('No canary is lost.'), holders };
}

/** The verdicts are asked for again as soon as the number of listeners that hold a gray text changes. */
export function useReleases(key: ConfigKey, versions: Version[], listeners: Schemas['ConfigListener'][]): Release[] {
  const holders = listeners.filter(({ current, gray }) => current && gray).length;
  useEffect(() => void queryClient.invalidateQueries({ queryKey: ['canaries'] }), [holders]);
  const queries = versions.map(({ gray, revision }) => ({
    queryKey: ['canaries', key, revision],
    // A failure takes the place of the last verdict.
    queryFn: () => planPromotion(key, gray!.name).catch((error: Error) => error),
    gcTime: 0,
    ...pace(verdictPollMs),
  }));
  const answers = useQueries({ queries });
  return versions.map((version, i) => ({
    gray: version.gray!,
    version,
    verdict: verdictOn(version.gray!.name, answers[i]!.data),
  }));
}
