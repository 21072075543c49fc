import { api, ApiError, withQuery } from '../../api/client';
import type { Report } from '../../change/announce';
import { reportRemoval, type Removal } from '../../change/removal';
import { t } from './words';

function keepsRole(error: unknown) {
  if (!(error instanceof ApiError) || error.status !== 400) return false;
  // A 1.4.0 node sends no cause.
  return error.cause ? error.cause === 'role_kept' : error.message.includes('keeps that role through a group');
}

/** Removes a binding, and says whether a group still gives the role. The node reports that as a 400, after the removal. */
export async function revoke(role: string, user: string, reason: string): Promise<Removal | 'kept'> {
  try {
    return await api.DELETE('/role', withQuery({ role, user, reason }));
  } catch (error) {
    if (keepsRole(error)) return 'kept';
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
