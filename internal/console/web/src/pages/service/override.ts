import { api, bodyOf, changedMeanwhile, withQuery, type Schemas } from '../../api/client';
import type { QueryOf } from '../../api/queries';
import type { Condition } from '../../change/basis';
import { stopsToTick } from '../../change/stops';
import { t } from '../../i18n';
import { instanceKey, readOverride } from './present';

type Instance = Schemas['Instance'];
type Override = Schemas['Override'];
type Spec = Schemas['OverrideSpec'];

export type Planned = Pick<QueryOf<'/drain/plan'>, 'enabled' | 'weight' | 'metadata'>;

/** What a change has done to an instance. */
export interface Outcome {
  instance: Instance;
  /** A drain that was there before has stayed. */
  kept?: boolean;
  /** Consumers are to stop calling the instance. */
  withdrawn?: boolean;
  undo?: () => Promise<Outcome>;
}

const instanceId = (instance: Instance) => JSON.stringify(instanceKey(instance));

export const sameInstance = (a: Instance, b: Instance) => instanceId(a) === instanceId(b);

export const isDrained = ({ override }: Instance) => override?.enabled === false;

/** An override as the body that would set it again, but with the terms of its weight and metadata, not its drain's. */
export function specOf(override?: Override): Spec {
  const { weight, enabled, metadata, drain } = override ?? {};
  const { reason, until } = (drain ? drain.rest : override) ?? {};
  return { weight, enabled, metadata, reason, until };
}

const revisionOf = (override?: Override) => override?.revision ?? 0;

/** Sets an override, or clears it when nothing is left of it. The server refuses if it is no longer at revision. */
async function write(instance: Instance, body: Spec, revision: number, reason: string) {
  const query = { ...instanceKey(instance), reason };
  const headers = { 'If-Match': `"${revision}"` };
  if (body.weight === undefined && body.enabled === undefined && Object.keys(body.metadata ?? {}).length === 0) {
    await api.DELETE('/override', { ...withQuery(query), headers });
    return 0;
  }
  const options = { ...withQuery({ ...query, keepDrain: body.enabled === false }), headers, body };
  const { changed, index } = await bodyOf(api.PUT('/override', options));
  return changed ? index : revision;
}

/** Stands in for If-Match in an undo, since the routes of drains do not take it. */
async function expectRevision(instance: Instance, revision: number) {
  if (revisionOf(await readOverride(instance)) !== revision) throw new Error(changedMeanwhile());
}

const pairsOf = ({ metadata = {} }: Spec) =>
  Object.entries(metadata)
    .filter(([key]) => key)
    .map(([key, value]) => `${key}=${value}`)
    .sort();

/** Whether an override has the values of a spec. */
export const hasValues = (override: Override | undefined, spec: Spec) =>
  override?.weight === spec.weight &&
  override?.enabled === spec.enabled &&
  JSON.stringify(pairsOf(override ?? {})) === JSON.stringify(pairsOf(spec));

/** The values of an override, as its plan takes them. The plan keeps the present metadata unless it gets other. */
export function plannedOf(spec: Spec, present: Spec): Planned {
  const planned: Planned = { weight: String(spec.weight ?? 'own'), enabled: `${spec.enabled ?? 'own'}` };
  const pairs = pairsOf(spec);
  if (JSON.stringify(pairs) === JSON.stringify(pairsOf(present))) return planned;
  return { ...planned, metadata: pairs.length > 0 ? pairs : ['own'] };
}

/** An undo has no dialog in which a stop could be ticked, so it fails at one. */
async function expectNoStop(instance: Instance, planned: Planned) {
  const plan = await bodyOf(api.GET('/drain/plan', withQuery({ ...instanceKey(instance), ...planned })));
  const [stop] = stopsToTick(plan);
  if (stop) throw new Error(t('This needs a confirmation, so use the buttons of the instance: {message}', stop));
}

const putDrain = (instance: Instance, host: boolean, body: Schemas['DrainSpec'], reason: string) =>
  bodyOf(api.PUT('/drain', { ...withQuery({ ...instanceKey(instance), host, reason }), body }));

const deleteDrain = (instance: Instance, reason: string) =>
  bodyOf(api.DELETE('/drain', withQuery({ ...instanceKey(instance), reason })));

/** Brings back the drain that the instance had, unless its override has changed since revision. */
async function drainAgain(instance: Instance, revision: number) {
  const { drain, reason, until } = instance.override!;
  await expectRevision(instance, revision);
  return revisionOf((await putDrain(instance, drain?.host ?? false, { reason, until }, t('Undo'))).override);
}

/** Changes some fields of an override. A drain that stays keeps its reason and time limit. */
export async function setOverride(instance: Instance, fields: Spec, reason: string): Promise<Outcome> {
  const { override } = instance;
  const before = specOf(override);
  // A drain without terms of its own, as 1.0.0 stored it, would lose its reason to the new one.
  const shared = isDrained(instance) && !override?.drain && fields.enabled === false;
  const after = { ...before, ...fields, reason: shared ? before.reason : reason };
  const revision = await write(instance, after, revisionOf(override), reason);
  const undo = async () => {
    // Any other undo is a repair, which must not depend on a plan.
    if (!instance.enabled || instance.weight === 0) await expectNoStop(instance, plannedOf(before, after));
    const endedDrain = override?.drain && after.enabled !== false;
    await write(instance, before, endedDrain ? await drainAgain(instance, revision) : revision, t('Undo'));
    return { instance, withdrawn: !instance.enabled };
  };
  return { instance, withdrawn: after.enabled === false, undo };
}

export async function drain(instance: Instance, spec: Schemas['DrainSpec'], reason: string): Promise<Outcome> {
  const before = instance.override;
  const { outcome, override } = await putDrain(instance, false, { ...spec, reason }, reason);
  if (outcome === 'already_drained' || isDrained(instance))
    return {
      instance,
      withdrawn: true,
      kept: outcome === 'already_drained',
      undo: async () => ({ instance, kept: true }),
    };
  const undo = async () => {
    // Ending the drain would not bring back an enabled=true.
    if (before?.enabled || !override?.drain) {
      await write(instance, specOf(before), revisionOf(override), t('Undo'));
      return { instance };
    }
    await expectRevision(instance, override.revision);
    await deleteDrain(instance, t('Undo'));
    return { instance };
  };
  return { instance, withdrawn: true, undo };
}

export async function endDrain(instance: Instance, reason: string): Promise<Outcome> {
  const { outcome, override } = await deleteDrain(instance, reason);
  if (outcome !== 'ended') return { instance };
  const undo = async () => {
    await expectNoStop(instance, { enabled: 'false' });
    await drainAgain(instance, revisionOf(override));
    return { instance, withdrawn: true };
  };
  return { instance, undo };
}

export async function remove(instance: Instance, reason: string, condition: Condition): Promise<Outcome> {
  await api.DELETE('/instance', { ...withQuery({ ...instanceKey(instance), reason }), ...condition });
  return { instance, withdrawn: true };
}
