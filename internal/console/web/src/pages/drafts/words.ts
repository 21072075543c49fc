import type { Schemas } from '../../api/client';
import { translator } from '../../i18n';
import zh from '../../i18n/zh/drafts';
import { authorOf } from '../config/words';

export const t = translator(zh);

const verbs = {
  publish: 'Publish',
  delete: 'Delete',
  promote: 'Promote',
  rollback: 'Roll back',
  clone: 'Clone',
} as const;

const grayVerbs = { ...verbs, delete: 'End', rollback: 'Republish as gray' } as const;

/** What a draft does, by its first change. */
export function summaryOf({ changes, decision }: Schemas['ConfigDraft']) {
  const { action, dataId, gray } = changes[0]!;
  const verb = gray ? grayVerbs[action] : verbs[action];
  const change = `${t(verb)} ${dataId}${gray ? ` (${gray.name})` : ''}`;
  const n = (decision?.keys ?? changes.length) - 1;
  return n > 0 ? t('{change}, and {n} more', { change, n }) : change;
}

/** Why the caller cannot approve. */
export const refusals = {
  permission: 'You may not approve this draft: that needs the permission rda or rw for each of its configurations.',
  'own-draft': 'This is your own draft, so another person must approve it.',
  'former-author': 'Its author may no longer draft this change. Discard it, or ask somebody who may publish.',
  stale: 'This draft is stale and cannot be published. Discard it, and draft the change again.',
} as const;

/** The server's sentence on a stale change, in the user's language if it is a known one. */
export function staleText(cause: string) {
  const [, name] = /\bthe gray content (.+?) of /.exec(cause) ?? [];
  const [, user, n = ''] = / since the draft was made: (.+) published revision (\d+)$/.exec(cause) ?? [];
  if (user && name)
    return t('{user} published revision {n} of gray content {name} after this draft was made.', { user, n, name });
  if (user) return t('{user} published revision {n} after this draft was made.', { user, n });
  if (cause.endsWith(' has changed since the draft was made'))
    return t('This configuration has changed since the draft was made.');
  if (!cause.endsWith(' deleted since the draft was made')) return cause;
  return name
    ? t('Gray content {name} was deleted after the draft was made.', { name })
    : t('This content was deleted after the draft was made.');
}

const decisions = {
  approved: '{user} approved draft {id}.',
  discarded: '{user} discarded draft {id}.',
  replaced: '{user} replaced draft {id} by draft {successor}.',
} as const;

/** What became of a draft that no longer waits, as far as that is known. */
export function goneText(id: number, decided?: Schemas['ConfigDraft']) {
  if (!decided?.decision)
    return t(
      'Draft {id} has been approved or discarded, or your account may not see it. If it was published, the history has a version whose reason begins with “draft {id}”.',
      { id },
    );
  const { outcome, by, reason, successor = '' } = decided.decision;
  const fact = t(decisions[outcome], { id, successor, user: authorOf({ author: by }) });
  return reason ? `${fact} ${t('Reason: {reason}', { reason })}` : fact;
}
