import { useDebouncedValue } from '@mantine/hooks';
import { api, ApiError, bodyOf, withQuery, type Schemas } from '../api/client';
import { configKey, readConfig, readRevision, useSnapshot, type Version } from '../api/configs';
import { stopsToTick, type Consent } from '../change/stops';
import { t } from '../i18n';
import { collisions, pinned, stopping, syntaxRefusal, widens, type Change, type Step } from './steps';
import { positioned } from './words';

/** A text to compare. One that is not stored yet has no version. */
export interface Content {
  content: string;
  version?: Version;
  /** Those of a formal content that is not stored yet. */
  attributes?: Schemas['ConfigAttributes'];
}

/** One line of a plan or of a result. */
export interface Entry {
  name: string;
  outcome: Step['outcome'];
  reason?: string;
  /** Absent for an entry of a file that is no configuration, and for clones with the same target. */
  step?: Step;
  /** In a result, the revision that holds its content. */
  revision?: number;
  /** The gray contents that end with the configuration that the step deletes. */
  ends?: Version[];
  /** Reads the content that the step publishes; none for a deletion. */
  read?: () => Promise<Content | undefined>;
  /** Reads the content to compare it with, in place of readReplaced. */
  readOld?: () => Promise<Content | undefined>;
}

export interface Plan extends Consent {
  namespaces: Schemas['ConfigTarget'][];
  entries: Entry[];
  unanswered?: string[];
  /** The log entries that it takes. With more than one it is not all or nothing. */
  writes?: number;
  /** Carries out some of the entries, exactly as they were planned, and returns what happened. */
  commit: (entries: Entry[], allow: string[], reason: string) => Promise<Entry[]>;
  /** Stores them as a draft instead, and publishes nothing. Absent where that is not possible. */
  draft?: (entries: Entry[], allow: string[], reason: string, replaces?: number) => Promise<Schemas['ConfigDraft']>;
  /** Reads whether a commit whose response was lost has taken effect, in place of a look at the history. */
  isStored?: () => Promise<boolean>;
}

/** The plan for what a dialog's fields say. It is null while they are incomplete. */
export interface Planner {
  data: Plan | null | undefined;
  error: Error | null;
  /** The data is not that of earlier input. */
  current: boolean;
  /** Returns the new plan, unless that cannot be read. */
  refetch: () => Promise<Plan | null | undefined>;
}

export const entryOf = (step: Step): Entry => ({
  name: `${step.group}/${step.dataId}`,
  outcome: step.outcome,
  reason: step.reason ?? step.error?.message,
  step,
});

async function readNew(change: Change, step: Step): Promise<Content> {
  if (!step.source) return { content: change.content ?? '' };
  return readRevision(configKey({ ...step, ...change.from }), step.source.revision);
}

/** What the clients of a step hold now. For those who join a gray release, its text takes the place of the formal one. */
export async function readReplaced(step: Step): Promise<Content | undefined> {
  if (step.replaces && !widens(step)) return readRevision(configKey(step), step.replaces.revision);
  return step.gray && (await readConfig(configKey(step), '')).live;
}

/** A deletion ends all gray contents, but its step does not name them. */
async function readEnded(step: Step): Promise<Version[] | undefined> {
  if (step.outcome !== 'deleted' || step.gray || step.hidden) return undefined;
  const key = configKey(step);
  if (!step.replaces) return (await readConfig(key, '')).summary?.grays;
  const query = { ...key, revision: step.replaces.revision, consistency: 'linearizable' as const };
  return (await bodyOf(api.GET('/config', withQuery(query)))).grays;
}

/** No revision pins the canaries, so this fails as a conflict if their plan has got a new stop while it was shown. */
export async function checkCanaries(shown: Schemas['ConfigPlan'], planAgain: () => Promise<Consent>) {
  if (!shown.steps.some(({ canaries }) => canaries)) return;
  const ticked = new Set(stopsToTick(shown).map(({ message }) => message));
  const now = stopsToTick(await planAgain());
  if (now.some(({ message }) => !ticked.has(message)))
    throw new ApiError(t('The plan has a new stop. Nothing was published: check it again.'), 409);
}

const typeWarnings = ({ warnings = [] }: Step) => warnings.filter(({ code }) => code === 'type');

const collided = (step: Step, { from }: Change): Entry => ({
  name: entryOf(step).name,
  outcome: 'refused',
  reason: t(
    'Not cloned from group {group}: another selected configuration has the same target. Keep the groups, or select only one.',
    { group: from?.group ?? step.group },
  ),
});

async function plan(wanted: Change[]): Promise<Plan> {
  const ask = (changes: Change[]) => bodyOf(api.POST('/configs/plan', { body: { changes, allow: stopping } }));
  const checked = await ask(wanted);
  // A content that does not parse is planned again without the check, to show what publishing it anyway would do.
  const refusals = checked.steps.map(syntaxRefusal);
  const changes = wanted.map((change, i) => (refusals[i] ? { ...change, force: true } : change));
  const shown = refusals.some(Boolean) ? await ask(changes) : checked;
  const { steps, errors = [], ...rest } = shown;
  const unparsed = refusals.flatMap((refusal) => (refusal ? { name: refusal.code, message: positioned(refusal) } : []));
  const ended = await Promise.all(steps.map(readEnded));
  const planned = steps.map((step, i) => ({
    ...entryOf(
      refusals[i] && !step.error
        ? { ...step, warnings: [refusals[i], ...typeWarnings(checked.steps[i]!), ...(step.warnings ?? [])] }
        : step,
    ),
    read:
      step.action === 'delete' || (step.error && !changes[i]!.content) ? undefined : () => readNew(changes[i]!, step),
    ends: ended[i],
    change: pinned(changes[i]!, step),
  }));
  const collides = collisions(steps);
  const entries = planned.map((entry, i) => (collides[i] ? collided(steps[i]!, changes[i]!) : entry));
  const namesOf = (chosen: Entry[]) => new Set(chosen.map(({ name }) => name));
  const request = (names: Set<string>, allow: string[], query: { reason: string; replaces?: number }) => ({
    ...withQuery(query),
    body: { changes: planned.filter(({ name }) => names.has(name)).map(({ change }) => change), allow },
  });
  const commit: Plan['commit'] = async (chosen, allow, reason) => {
    await checkCanaries(shown, () => ask(changes));
    const names = namesOf(chosen);
    const result = await bodyOf(api.POST('/configs/changes', request(names, allow, { reason })));
    const done = result.steps.map((step, i) => ({ ...entryOf(step), revision: result.revisions[i] }));
    return entries.map((entry) => (names.has(entry.name) ? done.shift()! : { ...entry, outcome: 'skipped' }));
  };
  const draft: Plan['draft'] = async (chosen, allow, reason, replaces) => {
    const result = await bodyOf(api.POST('/configs/drafts', request(namesOf(chosen), allow, { reason, replaces })));
    if (!result.draft) throw new Error(t('Nothing differs from what is published.'));
    return result.draft;
  };
  const draftable = !steps.some(({ hidden }) => hidden);
  return { ...rest, errors: [...unparsed, ...errors], entries, commit, draft: draftable ? draft : undefined };
}

/** Asks for a plan whenever the input has settled. */
export function usePlanner(input: unknown, ask: () => Promise<Plan | null>): Planner {
  const text = JSON.stringify(input ?? null);
  const [settled] = useDebouncedValue(text, 200);
  const query = useSnapshot(['plan', text], ask, { enabled: settled === text, keep: true });
  return {
    data: query.data,
    error: query.error,
    current: query.isSuccess && !query.isPlaceholderData && !query.isFetching,
    refetch: async () => (await query.refetch()).data,
  };
}

export const usePlan = (changes: Change[] | undefined) =>
  usePlanner(changes, async () => (changes ? plan(changes) : null));
