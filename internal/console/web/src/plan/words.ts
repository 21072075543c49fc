import type { Schemas } from '../api/client';
import { language, t, type Message } from '../i18n';
import { formatCount } from '../i18n/format';
import { itemsBeyond } from '../pages/config/rules';
import { audienceOf, authorOf, grayKind, typeOfName } from '../pages/config/words';
import { undoneRollback, type Step, type Warning } from './steps';

/** In the order in which a plan lists them. */
export const outcomes = {
  refused: { label: 'refused', done: 'refused', tone: 'bad' },
  skipped: { label: 'skip', done: 'skipped', tone: 'bad' },
  deleted: { label: 'delete', done: 'deleted', tone: 'warn' },
  updated: { label: 'overwrite', done: 'updated', tone: 'warn' },
  created: { label: 'create', done: 'created', tone: 'good' },
  unchanged: { label: 'unchanged', done: 'unchanged', tone: 'plain' },
} as const;

export function reachOf({ listeners, outcome }: Step) {
  if (!listeners) return undefined;
  if (listeners.total === 0) return t('No client listens to this configuration.');
  const values = { n: formatCount(listeners.reached), total: formatCount(listeners.total) };
  return t(
    outcome === 'deleted'
      ? 'Listeners that lose this content: {n} of {total}.'
      : 'Listeners that get this change: {n} of {total}.',
    values,
  );
}

/** Who joins and who leaves a gray release. */
export function movesOf(step: Step): string[] {
  if (!step.gray || !step.replaces?.gray || step.outcome !== 'updated') return [];
  const { name, rule = '' } = step.gray;
  const before = step.replaces.gray.rule ?? '';
  if (rule === before) return [];
  if (grayKind(name) !== 'addresses')
    return [t('Clients with {rule} get the gray text, in place of those with {before}.', { rule, before })];
  const joining = itemsBeyond(rule, before).join(', ');
  const leaving = itemsBeyond(before, rule).join(', ');
  return [
    joining && t('These addresses join the gray release: {addresses}.', { addresses: joining }),
    leaving && t('These addresses leave it: {addresses}.', { addresses: leaving }),
  ].filter(Boolean);
}

/** Only a plan has counted the listeners. */
export function stayOf(stay: Schemas['ConfigStay'], counted: boolean) {
  const values = { name: stay.name, audience: audienceOf(stay), n: formatCount(stay.listeners) };
  return counted
    ? t('Gray content {name} ({audience}) stays. Listeners that it keeps this change from: {n}.', values)
    : t('Gray content {name} ({audience}) stays. Its clients did not get this change.', values);
}

export const endOf = ({ gray }: Schemas['ConfigVersion']) =>
  t('Gray release {name} ({audience}) ends too.', { name: gray?.name ?? '', audience: gray ? audienceOf(gray) : '' });

const lossPhrases = {
  absent: '{address} does not listen any more.',
  unseen: '{address} does not listen at the nodes that respond.',
  restarted: '{address} has restarted since it got the text.',
  undated: '{address} may have restarted unnoticed, because the date of the text is in the future.',
  behind: '{address} has not taken the text.',
  instance: '{address} has lost its instance of {service}.',
} as const;

function lossesOf({ lost, losses = [] }: Schemas['ConfigCanaries']) {
  if (lost === 0) return t('No listener has the gray text, so nothing shows that it works.');
  const named = losses.map(({ cause, address, service = '' }) => t(lossPhrases[cause], { address, service }));
  return [t('Lost canaries: {n}. The gray text may be the cause.', { n: formatCount(lost) }), ...named].join(' ');
}

export const silenceOf = (members: string[]) =>
  t('These nodes do not respond, so their listeners are missing: {ids}.', { ids: members.join(', ') });

/** Only the English message of these warnings names the clients or the change, so in Chinese it follows what the warning means. */
const meanings: Record<string, Message> = {
  'absent-address': 'An address that joins the gray release does not listen.',
  'later-change': 'This gray content lacks a later change of the formal content.',
  'refused-client': 'A client that was refused for this configuration will not get the change.',
};

/** A warning in the user's language, as far as the step has the facts. */
export function warningOf(warning: Warning, { action, dataId, replaces, canaries }: Step) {
  const { code, line } = warning;
  if (code === 'no-listener') return t('This rule reaches no listener, so nobody would try the gray content.');
  if (code === 'lost-canary' && canaries) return lossesOf(canaries);
  if (code === 'type' && !line)
    return t('The type contradicts the name, which says {type}.', { type: typeOfName(dataId) });
  const undone = undoneRollback(warning);
  if (undone)
    return t('Revision {n} was itself a rollback, to revision {to}. Undoing it may bring a bad text back.', undone);
  const n = warning.revision ?? 0;
  if (code === 'untried')
    return t('No canary has passed this text. Begin with as few addresses as revision {n}.', { n });
  if (code === 'later-change' && action === 'publish')
    return t('The clients that join lose revision {n}, which this gray content lacks.', { n });
  // The later change may be older than the present revision, if that repeats it. Only the message names it then.
  if (code === 'later-change' && replaces && warning.revision === replaces.revision)
    return t('{user} published revision {n}, which this gray content lacks. Promoting undoes that change.', {
      user: authorOf(replaces),
      n: replaces.revision,
    });
  const meaning = meanings[code];
  if (meaning && language.get() !== 'en') return `${t(meaning)} ${warning.message}`;
  return positioned(warning);
}

export function positioned({ message, line, column = 1 }: Warning) {
  return line && !message.includes(`line ${line}`)
    ? t('Line {line}, column {column}: {message}', { line, column, message })
    : message;
}
