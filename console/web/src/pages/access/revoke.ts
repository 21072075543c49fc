import { api, hasStatus, withQuery } from '../../api/client';
import type { Report } from '../../change/announce';
import { reportRemoval, type Removal } from '../../change/removal';
import { t } from './words';

/** Removes a binding, and says whether a group still gives the role. The node reports that as a 400, after the removal. */
export async function revoke(role: string, user: string, reason: string): Promise<Removal | 'kept'> {
  try {
    return await api.DELETE('/role', withQuery({ role, user, reason }));
  } catch (error) {
    if (hasStatus(error, 400) && (error as Error).message.includes('keeps that role through a group')) return 'kept';
    throw error;
  }
}

export const reportKept = (result: Removal | 'kept'): Report | undefined =>
  result === 'kept'
    ? { text: t('A group also gives this role, so the user keeps it.'), partly: true }
    : reportRemoval(result);

/** What the withdrawal of a role or a permission costs. */
export const lossOfAccess = () =>
  t(
    'Running applications that depend on this lose their instances, lists and configurations. First grant what they still need.',
  );
