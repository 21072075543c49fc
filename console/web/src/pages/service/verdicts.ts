import type { Schemas } from '../../api/client';

/** The services from which a plan takes the last serving instance. */
export const emptiedBy = (plan?: Schemas['DrainPlan']) =>
  (plan?.services ?? []).filter(({ serving, remaining }) => serving > 0 && remaining === 0);

/** The progress of several services as one. Counts that agree do not make it done: consumers may be missing. */
export function sumUp(rollouts: Schemas['Rollout'][]) {
  const distinct = (field: 'incomplete' | 'lost' | 'warnings') => [
    ...new Set(rollouts.flatMap((rollout) => rollout[field] ?? [])),
  ];
  return {
    done: rollouts.every(({ done }) => done),
    current: rollouts.reduce((sum, { current }) => sum + current, 0),
    total: rollouts.reduce((sum, { total }) => sum + total, 0),
    behind: rollouts.flatMap(({ behind }) => behind),
    incomplete: distinct('incomplete'),
    lost: distinct('lost'),
    warnings: distinct('warnings').map((text) => ({
      text,
      services: rollouts.filter(({ warnings }) => warnings?.includes(text)).map(({ service }) => service),
    })),
  };
}
