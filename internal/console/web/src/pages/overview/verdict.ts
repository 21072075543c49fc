import type { Schemas } from '../../api/client';

export interface Answer<T> {
  data: T | undefined;
  error: Error | null;
}

/** The members that are silent, not ready or diverged. */
export const failingNodes = ({ unreachable, nodes }: Schemas['Cluster']) => [
  ...unreachable,
  ...nodes.filter((node) => !node.ready || node.diverged).map(({ id }) => id),
];

/** Whether the overview may be green: both answers are current, every member was heard, and nothing is wrong. */
export function allIsWell(problems: Answer<Schemas['Problems']>, cluster: Answer<Schemas['Cluster']>) {
  if (problems.error || cluster.error || !problems.data || !cluster.data) return false;
  const { total, unheard = [], incomplete = [], mirrors = [], mistakes, protection } = problems.data;
  if (protection && protection !== 'listeners') return false; // as for the exit code of rollcall problems
  const { leader, leases } = cluster.data;
  const doubts = [...unheard, ...incomplete, ...failingNodes(cluster.data)];
  // Anybody can cause the other kinds of mistakes.
  const misnamed = mistakes?.items.some(({ kind }) => kind === 'namespace_name');
  return total + mirrors.length === 0 && !misnamed && doubts.length === 0 && leader !== '' && !leases.storm;
}
