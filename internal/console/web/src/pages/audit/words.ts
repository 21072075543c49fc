import { language, translator } from '../../i18n';
import { sentence } from '../../i18n/sentences';
import zhAudit, { actions, errors } from '../../i18n/zh/audit';
import zhDrafts from '../../i18n/zh/drafts';

export const t = translator({ ...zhAudit, ...zhDrafts });

/** The English actions that do not explain themselves. */
const english: Record<string, string> = {
  'config.draft': 'Draft',
  'config.approve': 'Approval of a draft',
  'config.discard': 'Discarding of a draft',
  'override.set': 'Drain or override',
  'override.clear': 'End of a drain or override',
  'standing_drain.set': 'standing drain set',
  'standing_drain.end': 'standing drain ended',
  'fallback.set': 'Set fallback',
  'fallback.delete': 'Remove fallback',
};

const labels = () => (language.get() === 'en' ? english : actions);

/** An action in words, and as the command line takes it. */
export const actionText = (action: string, words = labels()[action]) => (words ? `${words} (${action})` : action);

/** The actions whose words have a text. The node knows only their names. */
export function actionsWith(text: string) {
  const wanted = text.toLowerCase();
  const inWords = (action: string) => actionText(action).toLowerCase().includes(wanted) && !action.includes(wanted);
  return Object.keys(labels()).filter(inWords);
}

/** The error of a record is a code, perhaps with a field, or a fixed sentence. */
export function errorText(error = '') {
  const [code = '', ...field] = error.split(' ');
  if (!Object.hasOwn(errors, code) || field.length > 1) return sentence(error);
  return language.get() === 'en' ? error : [errors[code], ...field].join(' ');
}
