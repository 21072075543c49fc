import { createContext, use } from 'react';
import { t } from '../i18n';
import { api, bodyOf, consoleHeader, hasStatus, type Schemas } from './client';
import { prefix } from './paths';

export const CallerContext = createContext<Pick<Schemas['Identity'], 'auth' | 'user' | 'admin' | 'permissions'>>({
  auth: true,
  admin: false,
  permissions: [],
});

export const useCaller = () => use(CallerContext);

/** Whether the caller may change namespaces, accounts, switches and members. */
export function useIsAdmin() {
  const { auth, admin } = useCaller();
  return admin || !auth;
}

/**
 * Whether the caller may read or write some service of a namespace; * asks for every namespace.
 * Which names exactly is for the server to say.
 */
export function useMayUseServices(wanted: 'r' | 'w', namespace: string) {
  const admin = useIsAdmin();
  const covers = ({ resource, action }: Schemas['Permission']) => {
    const [scope, , name = ''] = resource.split(':');
    const pattern = (scope || 'public').replace(/[^\w*]/g, '\\$&').replace(/\*+/g, '.*');
    return action.includes(wanted) && !name.startsWith('config/') && new RegExp(`^${pattern}$`).test(namespace);
  };
  return useCaller().permissions.some(covers) || admin;
}

/** Stores the token in the HttpOnly cookie, or deletes the cookie. Authorization belongs to a proxy. */
async function setCookie(token?: string) {
  const headers = { ...consoleHeader, ...(token && { 'X-Rollcall-Token': token }) };
  const url = `${prefix}/ui/cookie?${new URLSearchParams({ prefix })}`;
  const response = await fetch(url, { method: token ? 'PUT' : 'DELETE', headers });
  if (!response.ok) throw new Error(await response.text());
}

async function startSession(body: Schemas['Credentials']) {
  const { token } = await bodyOf(api.POST('/login', { body }));
  await setCookie(token);
}

/** The change revokes the caller's tokens, so this logs in again. */
export async function changePassword(user: string, body: Schemas['PasswordChange']) {
  await api.PUT('/whoami/password', { body });
  await startSession({ user, password: body.password });
}

export async function logIn(body: Schemas['Credentials']) {
  await startSession(body);
  location.reload(); // drops the previous user's data
}

/** Revokes the token. The cookie goes even when that fails: nobody must stay logged in on a shared computer. */
export async function logOut() {
  const revoked = await api.POST('/logout').then(
    () => true,
    (error) => hasStatus(error, 401),
  );
  await setCookie();
  if (!revoked) alert(t('You are logged out here, but the cluster could not revoke your token.'));
  location.reload();
}
