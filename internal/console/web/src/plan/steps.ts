// What the console reads from the steps of a plan.
import type { Schemas } from '../api/client';

export type Change = Schemas['ConfigChange'];
export type Step = Schemas['ConfigStep'];
export type Warning = Schemas['ConfigWarning'];

/** The warnings for which the server refuses a change, unless the request allows them. */
export const stopping: Warning['code'][] = ['later-change', 'similar-namespace'];

/** The allow of a commit: only what its plan has shown, so that the server refuses whatever has come up since. */
export function allowFor(steps: Step[]) {
  const shown = steps.flatMap(({ warnings = [] }) => warnings.map(({ code }) => code));
  return stopping.filter((code) => shown.includes(code));
}

/** The change that does what its step showed, or fails: it names the revisions that the plan saw. */
export function pinned(change: Change, { replaces, source, hidden, asOf }: Step): Change {
  const result = hidden ? { ...change } : { ...change, ifRevision: replaces?.revision ?? 0, asOf };
  if (source && change.action === 'clone') result.from = { ...change.from, revision: source.revision };
  else if (source) result.revision = source.revision;
  return result;
}

/** Why the syntax check refused a step, as a warning that its author may go past. */
export function syntaxRefusal({ error }: Step): Warning | undefined {
  if (error?.code !== 'syntax' && error?.code !== 'too_large') return undefined;
  return { code: 'syntax', message: error.message, line: error.line, column: error.column, stops: true };
}

/** The revisions in the server's note on a rollback that undoes another. */
export function undoneRollback({ message }: Warning) {
  const found = /^this undoes revision (\d+), which was itself a rollback, to revision (\d+)/.exec(message);
  return found && { n: found[1]!, to: found[2]! };
}

/** Whether a step keeps the text of a gray content and changes its rule. */
export function widens({ gray, replaces, md5 }: Step) {
  if (!gray || !replaces?.gray) return false;
  return replaces.md5 === md5 && replaces.gray.rule !== gray.rule;
}

/** Names what a step overwrites and with what, so that a tick never carries over to other contents. */
export const overwriteOf = ({ namespace, group, dataId, replaces, source, md5 }: Step) =>
  JSON.stringify([namespace, group, dataId, replaces?.revision, source?.revision, md5]);

/** For each step, whether another one has the same target. */
export function collisions(steps: Step[]): boolean[] {
  const targets = steps.map(({ namespace, group, dataId }) => JSON.stringify([namespace, group, dataId]));
  const counts = new Map<string, number>();
  for (const target of targets) counts.set(target, (counts.get(target) ?? 0) + 1);
  return targets.map((target) => counts.get(target)! > 1);
}

/** The most that the server stores in one change. */
export const maxWriteMiB = 5;

/** Whether the copies exceed one change. Names and attributes count too, so this errs a little on the safe side. */
export function copiesTooMuch(steps: Step[]) {
  const sizeOf = ({ namespace, group, dataId, source }: Step) =>
    source ? source.bytes + new Blob([JSON.stringify([namespace, group, dataId, source])]).size : 0;
  return steps.reduce((sum, step) => sum + sizeOf(step), 0) > maxWriteMiB * 2 ** 20;
}
