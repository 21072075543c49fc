// A stored draft as a plan, whose commit is the approval.
import { api, ApiError, bodyOf, hasStatus, withQuery, type Schemas } from '../../api/client';
import { configKey, readConfig, readDrafts, readRevision } from '../../api/configs';
import { requestDeadline } from '../../api/queries';
import { checkCanaries, entryOf, type Entry, type Plan } from '../../plan/planner';
import { goneText, staleText } from './words';

export type Draft = Schemas['ConfigDraft'];
export type Review = Schemas['ConfigDraftReview'];

export type Decision = Schemas['ConfigDraftDecision'];

export const readReview = (id: number) =>
  bodyOf(api.GET('/configs/draft', { ...withQuery({ id }), signal: requestDeadline() }));

/** What became of a draft, if the cluster still knows and the caller may see it. */
export const readDecided = async (id: number) => (await readDrafts('', true)).find((draft) => draft.id === id);

/** Whether a draft has ended in some way at the hands of a user. */
export async function hasEnded(id: number, outcome: Decision['outcome'], user?: string) {
  const decision = (await readDecided(id))?.decision;
  return decision?.outcome === outcome && (!user || decision.by.user === user);
}

function entryAt({ steps, texts, changes }: Review, i: number): Entry {
  const step = steps[i]!;
  const { old, oldText = '', oldTextOmitted, newText = '', newAttributes, removes } = texts[i]!;
  const { stale } = changes[i]!;
  const endsRelease = old?.gray && step.action === 'delete';
  const readFormal = async () => (await readConfig(configKey(step), '')).live;
  const readNew = () =>
    Promise.resolve(newAttributes && { content: newText, attributes: step.gray ? undefined : newAttributes });
  return {
    ...entryOf(step),
    ...(stale && { outcome: 'refused', reason: staleText(stale) }),
    ends: removes,
    read: endsRelease ? readFormal : readNew,
    readOld: async () =>
      old && (oldTextOmitted ? readRevision(configKey(step), old.revision) : { content: oldText, version: old }),
  };
}

/** As a conflict, an error keeps its text and makes the dialog read the draft again. */
const conflict = (message: string) => new ApiError(message, 409);

async function approve(review: Review, reason: string) {
  const { id } = review;
  const explain = (error: Error): never => {
    if (hasStatus(error, 404)) throw conflict(goneText(id));
    throw hasStatus(error, 403) ? conflict(error.message) : error;
  };
  await checkCanaries(review, () => readReview(id)).catch(explain);
  const result = await bodyOf(api.POST('/configs/draft/approve', withQuery({ id, reason }))).catch(explain);
  return result.steps.map(entryOf);
}

export const planOf = (review: Review, user?: string): Plan => ({
  namespaces: review.namespaces,
  unanswered: review.unanswered,
  stops: review.stops,
  questions: review.questions,
  strictStops: review.strictStops,
  entries: review.steps.map((_, i) => entryAt(review, i)),
  commit: (_entries, _allow, reason) => approve(review, reason),
  isStored: () => hasEnded(review.id, 'approved', user),
});

export async function discard(id: number, reason: string) {
  await api.DELETE('/configs/draft', withQuery({ id, reason })).catch(async (error) => {
    throw hasStatus(error, 404) ? new Error(goneText(id, await readDecided(id))) : error;
  });
}
