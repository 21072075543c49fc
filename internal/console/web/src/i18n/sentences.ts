// The server words its sentences in English. In Chinese they are built from the fields beside them.
import { language, t, term } from '.';
import type { Schemas } from '../api/client';
import * as zh from './zh/sentences';

const english = () => language.get() === 'en';

export const eventLabel = (event: Schemas['Event']) =>
  zh.isOfRule(event) ? t('standing drain') : term(zh.switchOf(event) ? 'fallback' : event.kind);

export function eventText(event: Schemas['Event']) {
  const text = !english() && zh.event(event);
  if (!text) return event.summary;
  const { kind, detail, reason } = event;
  const repeats = kind === 'override-set' && detail?.endsWith(`(${reason})`);
  return reason && !repeats ? `${text}；${t('Reason')}：${reason}` : text;
}

export const problemText = (problem: Schemas['Problem']) => (!english() && zh.problem(problem)) || problem.summary;

export const changeText = (change: Schemas['Change']) =>
  change.event ? eventText(change.event) : (!english() && zh.change(change)) || change.summary;

export const switchText = ({ name, description }: Schemas['Switch']) =>
  (!english() && zh.switches.get(name)) || description;

/** A list of what differs, such as "namespace, group". */
export const differenceText = (differs: string) => (english() ? differs : zh.fields(differs));

/** A warning, an error, or a reason why a list is incomplete. */
export const sentence = (text: string) => (!english() && zh.sentence(text)) || text;

/** The name of a standing drain, perhaps with its reason. */
export const ruleText = (label: string) => (english() ? label : zh.rule(label));
