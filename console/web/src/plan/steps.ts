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

export interface Question {
  code: Exclude<Warning['code'], 'note'>;
  /** Differs whenever the warnings do, so that an answer never carries over to others. */
  id: string;
}

/** One question for each kind of warning that the steps have. */
export function questionsOf(steps: Step[]): Question[] {
  const about = new Map<Question['code'], unknown[]>();
  for (const { namespace, group, dataId, gray, replaces, warnings = [] } of steps)
    for (const { code, message } of warnings) {
      if (code === 'note') continue;
      if (!about.has(code)) about.set(code, []);
      about.get(code)!.push([namespace, group, dataId, message, code === 'no-listener' ? gray : replaces?.revision]);
    }
  return [...about].map(([code, warnings]) => ({ code, id: JSON.stringify([code, warnings]) }));
}
