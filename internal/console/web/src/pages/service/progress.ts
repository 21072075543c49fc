// How far the consumers have got with a change.
import type { Schemas } from '../../api/client';

/** Being behind is ordinary for a while, as between two polls. The server says when it no longer is. */
export const toneOfConsumer = ({ state, overdue }: Schemas['Subscriber']) =>
  overdue ? 'bad' : state === 'current' ? 'good' : 'plain';

/** Green only if all are current and none can be missing. */
export function toneOfConsumers({ items, current, total, incomplete }: Schemas['Subscribers']) {
  if (items.some(({ overdue }) => overdue)) return 'bad';
  if (incomplete) return 'warn';
  return total > 0 && current === total ? 'good' : 'plain';
}

/** Whether a wait has succeeded, or has failed for good. */
export const hasEnded = (rollout?: Schemas['Rollout']) => Boolean(rollout?.done || rollout?.failure);

/** The progress of several services as one. Counts that agree do not make it done: consumers may be missing. */
export function sumUp(rollouts: Schemas['Rollout'][]) {
  const distinct = (field: 'incomplete' | 'lost' | 'warnings' | 'links') => [
    ...new Set(rollouts.flatMap((rollout) => rollout[field] ?? [])),
  ];
  return {
    done: rollouts.every(({ done }) => done),
    current: rollouts.reduce((sum, { current }) => sum + current, 0),
    total: rollouts.reduce((sum, { total }) => sum + total, 0),
    behind: rollouts.flatMap(({ behind }) => behind),
    failures: rollouts.flatMap(({ service, failure }) => (failure ? { service, text: failure } : [])),
    leftOut: rollouts.flatMap(({ leftOut = [] }) => leftOut),
    leftOutTotal: rollouts.reduce((sum, { leftOutTotal = 0 }) => sum + leftOutTotal, 0),
    incomplete: distinct('incomplete'),
    links: distinct('links'),
    lost: distinct('lost'),
    warnings: distinct('warnings').map((text) => ({
      text,
      services: rollouts.filter(({ warnings }) => warnings?.includes(text)).map(({ service }) => service),
    })),
  };
}
