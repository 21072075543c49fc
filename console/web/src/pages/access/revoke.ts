import { api, hasStatus, withQuery } from '../../api/client';
import type { Report } from '../../change/announce';
import { t } from '../../i18n';

/** Removes a binding, and says whether a group still gives the role. The node reports that as a 400, after the removal. */
export async function revoke(role: string, user: string, reason: string) {
  try {
    await api.DELETE('/role', withQuery({ role, user, reason }));
    return false;
  } catch (error) {
    if (hasStatus(error, 400) && (error as Error).message.includes('keeps that role through a group')) return true;
    throw error;
  }
}

export const reportKept = (kept: boolean): Report | undefined =>
  kept ? { text: t('A group also gives this role, so the user keeps it.'), partly: true } : undefined;
