import { t } from '../i18n';
import type { Report } from './announce';

export interface Removal {
  data?: { changed: boolean; warning?: string };
}

/** Says if there was nothing to remove, or if the person has other accounts. */
export function reportRemoval({ data }: Removal): Report | undefined {
  const notes = [
    data?.changed === false && t('It was not there, so nothing changed.'),
    data?.warning && t('Check the other accounts: {warning}', { warning: data.warning }),
  ].filter(Boolean);
  return notes.length ? { text: notes.join(' '), partly: true } : undefined;
}
