import { language } from '.';
import { ApiError, type Schemas } from '../api/client';
import { sentence } from './sentences';
import * as zh from './zh/errors';

/** For these the server's text names a command, but the console has a button. */
const withButton: Record<string, string> = {
  has_minimum: 'This service has a minimum of instances. Unset it first, in its settings.',
  has_fallback:
    '{argument} has a fallback. Remove it on this page first, and let the services that used it be cleaned up.',
};

/** A refusal in the page's language, by its cause or else its code. An unknown one keeps the server's text. */
export function refusalText({ code, cause = '', field = '', value, argument = '', message }: Schemas['Error']) {
  const english = language.get() === 'en';
  const wording = (english ? withButton : zh.causes)[cause];
  const values: Record<string, string> = { argument, field: (zh.fields[field] ?? field) + (value ? `“${value}”` : '') };
  if (wording) return wording.replace(/\{(\w+)\}/g, (_, name: string) => values[name]!);
  const reworded = sentence(message);
  const heading = !english && reworded === message && zh.codes[code];
  return heading ? `${heading}：${message}` : reworded;
}

export const errorText = (error: Error) =>
  error instanceof ApiError && error.refusal?.message === error.message
    ? refusalText(error.refusal)
    : sentence(error.message);
