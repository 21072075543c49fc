import { createContext, use } from 'react';
import { t } from '../i18n';
import { api, bodyOf, consoleHeader, hasStatus, LostResponse, type Schemas } from './client';
import { prefix } from './paths';

export const CallerContext = createContext<
  Pick<Schemas['Identity'], 'auth' | 'authMode' | 'user' | 'source' | 'admin' | 'permissions'>
>({
  auth: true,
  admin: false,
  permissions: [],
});

export const useCaller = () => use(CallerContext);

/** Whether the caller may use every service and configuration, and create and edit namespaces. */
export function useIsUnrestricted() {
  const { auth, admin } = useCaller();
  return admin || !auth;
}

/** Whether the caller is an anonymous visitor of an open cluster, who must log in for administration. */
export function useAdministrationNeedsLogin() {
  const { auth, admin, user } = useCaller();
  return !auth && !admin && !user;
}

/** Whether to show the pages and buttons of administration. They may lead to the login. */
export function useOffersAdministration() {
  const { admin } = useCaller();
  return useAdministrationNeedsLogin() || admin;
}

export const matches = (pattern: string, text: string) =>
  new RegExp(`^${pattern.replace(/[^\w*]/g, '\\$&').replace(/\*+/g, '.*')}$`).test(text);

/**
 * Whether the caller may read or write some name of a kind in a namespace; * asks for every namespace, and none for any.
 * Which names exactly is for the server to say.
 */
function useMayUse(kind: 'naming' | 'config' | 'ai', wanted: 'r' | 'w' | 'd', namespace?: string) {
  const unrestricted = useIsUnrestricted();
  const covers = ({ resource, action }: Schemas['Permission']) => {
    const [scope, group = '*', name = ''] = resource.split(':');
    const inScope = namespace === undefined || matches(scope || 'public', namespace);
    const inGroup = kind !== 'ai' || matches(group || '*', 'DEFAULT_GROUP');
    const ofKind = (/^(naming|config|ai)\//.exec(name)?.[1] ?? kind) === kind;
    return action.includes(wanted) && ofKind && inScope && inGroup;
  };
  return useCaller().permissions.some(covers) || unrestricted;
}

export const useMayUseServices = (wanted: 'r' | 'w', namespace?: string) => useMayUse('naming', wanted, namespace);
export const useMayUseConfigs = (wanted: 'r' | 'w', namespace?: string) => useMayUse('config', wanted, namespace);
export const useMayReadAI = (namespace?: string) => useMayUse('ai', 'r', namespace);

/** Whether no service of any namespace or group is hidden from the caller. */
export function useReadsAllServices() {
  const coversAll = ({ resource, action }: Schemas['Permission']) =>
    action.includes('r') && /^\*:\*:(naming\/)?\*$/.test(resource);
  const unrestricted = useIsUnrestricted();
  return useCaller().permissions.some(coversAll) || unrestricted;
}

/** Whether the caller may publish or draft some configuration. */
export const useMayChangeConfigs = (namespace?: string) =>
  [useMayUse('config', 'w', namespace), useMayUse('config', 'd', namespace)].includes(true);

export const useReadsNothing = () => ![useMayUseServices('r'), useMayUseConfigs('r'), useMayReadAI()].includes(true);

/** Whether the caller may read MCP servers or agents, and nothing else. */
export function useReadsOnlyAI() {
  const others = [useMayUseServices('r'), useMayUseConfigs('r')];
  return useMayReadAI() && !others.includes(true);
}

/** Whether the caller may read configurations, and no service. */
export function useReadsOnlyConfigs() {
  const services = useMayUseServices('r');
  return useMayUseConfigs('r') && !services;
}

/** Stores the token in the HttpOnly cookie, or deletes the cookie. Authorization belongs to a proxy. */
async function setCookie(token?: string) {
  const headers = { ...consoleHeader, ...(token && { 'X-Rollcall-Token': token }) };
  const url = `${prefix}/ui/cookie?${new URLSearchParams({ prefix })}`;
  const response = await fetch(url, { method: token ? 'PUT' : 'DELETE', headers });
  if (!response.ok) throw new Error(await response.text());
}

/** Where no login is needed, a wrong password gets a response without a token. */
async function tokenFor(body: Schemas['Credentials']) {
  const login = await bodyOf(api.POST('/login', { body }));
  if (!login.token) throw new Error(t('Wrong user name or password.'));
  return login;
}

/** The latest change of the caller's password. Until it has ended, the cookie may hold a revoked token. */
let renewal: Promise<unknown> | undefined;

api.use({
  async onResponse({ request, response }) {
    if (!renewal || response.status !== 401 || request.method !== 'GET') return;
    await renewal;
    return fetch(request);
  },
});

/** Whether a password is the caller's present one. If so, this has logged in with it. */
export async function renewLogin(user: string, password: string) {
  try {
    const { token } = await bodyOf(api.POST('/login', { body: { user, password } }));
    if (token) await setCookie(token);
    return Boolean(token);
  } catch (error) {
    if (hasStatus(error, 401)) return false;
    throw error;
  }
}

async function replacePassword(user: string, body: Schemas['PasswordChange']) {
  try {
    await api.PUT('/whoami/password', { body });
  } catch (error) {
    if (!(error instanceof LostResponse)) throw error;
  }
  const renewed = await renewLogin(user, body.password).catch(() => false);
  if (!renewed) throw new LostResponse();
}

/** The change revokes the caller's tokens, so this logs in again. That also shows what a lost response would have said. */
export function changePassword(user: string, body: Schemas['PasswordChange']) {
  const change = replacePassword(user, body);
  renewal = change.catch(() => {});
  return change;
}

export async function logInWith({ token }: Schemas['Token']) {
  await setCookie(token);
  location.reload(); // drops the previous user's data
}

export const logIn = async (body: Schemas['Credentials']) => logInWith(await tokenFor(body));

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
