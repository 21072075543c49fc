// Finds out whether a change whose response was lost has taken effect.
import { api, bodyOf, withQuery } from '../api/client';
import { configKey, readDrafts, type Version } from '../api/configs';
import { maxRows, requestDeadline } from '../api/queries';
import type { Step } from './steps';

export const changes = ({ outcome }: Step) => ['created', 'updated', 'deleted'].includes(outcome);

/** The version that a step has made for a user, in a history that has the newest first. */
export function versionBy({ gray, replaces, outcome, md5 }: Step, history: Version[], user?: string) {
  const deletes = outcome === 'deleted';
  const own = history.filter((version) => version.gray?.name === gray?.name);
  const successor = () => {
    if (replaces) return own.findLast(({ revision }) => revision > replaces.revision);
    // A configuration that has only gray contents ends with these.
    if (deletes) return history[0];
    return own.find((version) => version.deleted || !version.replaces);
  };
  const version = successor();
  if (!version || (user && version.author.user !== user)) return undefined;
  const matches = deletes ? version.deleted : version.md5 === md5;
  return matches ? version : undefined;
}

/** Steps are stored together or in their order, so the last one tells for all. */
export async function findCommit(steps: Step[], user?: string) {
  const last = steps.findLast(changes) ?? steps.at(-1)!;
  const query = { ...configKey(last), limit: maxRows, consistency: 'linearizable' as const };
  const { items } = await bodyOf(api.GET('/config/history', { ...withQuery(query), signal: requestDeadline() }));
  return versionBy(last, items, user);
}

/** Notes the drafts that exist, and returns a function that finds a later one for some steps. */
export async function watchDrafts(steps: Step[], reason: string, user?: string) {
  const { namespace, group, dataId } = steps.find(changes) ?? steps[0]!;
  const read = async () => [...(await readDrafts(namespace)), ...(await readDrafts(namespace, true))];
  const newest = Math.max(0, ...(await read()).map(({ id }) => id));
  return async () =>
    (await read()).find((draft) => {
      const first = draft.changes[0]!;
      const sameKey = first.group === group && first.dataId === dataId;
      const sameReason = draft.reason && reason.startsWith(draft.reason); // the node cuts a long one
      return draft.id > newest && sameKey && sameReason && (!user || draft.own);
    });
}
