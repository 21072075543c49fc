// What the console concludes from the steps of a plan.
import type { Schemas } from '../api/client';

export type Change = Schemas['ConfigChange'];
export type Step = Schemas['ConfigStep'];
export type Warning = Schemas['ConfigWarning'];

/** The warnings for which the server refuses a change, unless the request allows them. */
export const stopping: Warning['code'][] = ['later-change', 'similar-namespace'];

/** The change that does what its step showed, or fails: it names the revisions that the plan saw. */
export function pinned(change: Change, { replaces, source, hidden }: Step): Change {
  const result = hidden ? { ...change } : { ...change, ifRevision: replaces?.revision ?? 0 };
  if (source && change.action === 'clone') result.from = { ...change.from, revision: source.revision };
  else if (source) result.revision = source.revision;
  return result;
}

/** Why the syntax check refused a step, as a warning that its author may go past. */
export function syntaxRefusal({ error }: Step): Warning | undefined {
  if (error?.code !== 'syntax' && error?.code !== 'too_large') return undefined;
  return { code: 'syntax', message: error.message, line: error.line, column: error.column, stops: true };
}

/** The server's note on a change that the caller may draft, but not publish. */
export const isApprovalNote = ({ code, message }: Warning) =>
  code === 'note' && message.startsWith('this change needs an approval');

/** The revisions in the server's note on a rollback that undoes another. */
export function undoneRollback({ message }: Warning) {
  const found = /^this undoes revision (\d+), which was itself a rollback, to revision (\d+)/.exec(message);
  return found && { n: found[1]!, to: found[2]! };
}

/** The code of a warning. The note on a second rollback gets one of its own, because it asks a question. */
export const kindOf = (warning: Warning) => (undoneRollback(warning) ? 'second-rollback' : warning.code);

/** For information only, or said by the gray contents that stay: such a warning asks no question. */
const informs = (code: string) => code === 'note' || repeatsStay(code);

export const repeatsStay = (code: string) => code === 'leftover-beta';

/** Whether a step keeps the text of a gray content and changes its rule. */
export function widens({ gray, replaces, md5 }: Step) {
  if (!gray || !replaces?.gray) return false;
  return replaces.md5 === md5 && replaces.gray.rule !== gray.rule;
}

/** Whether the canaries of a step now show less than they did in its plan. */
export function canariesWorsened({ canaries: seen }: Step, { canaries: now }: Step) {
  if (!seen || !now) return false;
  const isNew = ({ address }: Schemas['ConfigLoss']) => !seen.losses?.some((loss) => loss.address === address);
  return now.holders < seen.holders || now.lost > seen.lost || Boolean(now.losses?.some(isNew));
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

export interface Question {
  code: ReturnType<typeof kindOf>;
  /** Differs whenever the warnings or the contents do, so that an answer never carries over to others. */
  id: string;
}

/** One question for each kind of warning that the steps have. */
export function questionsOf(steps: Step[]): Question[] {
  const about = new Map<Question['code'], unknown[]>();
  for (const { namespace, group, dataId, gray, replaces, md5, warnings = [] } of steps)
    for (const warning of warnings) {
      const { message, line, column } = warning;
      const code = kindOf(warning);
      if (informs(code)) continue;
      if (!about.has(code)) about.set(code, []);
      const against = code === 'no-listener' ? gray : replaces?.revision;
      about.get(code)!.push([namespace, group, dataId, md5, message, line, column, against]);
    }
  return [...about].map(([code, warnings]) => ({ code, id: JSON.stringify([code, warnings]) }));
}
