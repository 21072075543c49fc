// Company sign-in. OpenID Connect leaves the page and comes back to ui/#/oidc?code=…&state=…, or to ui/#/oidc?error=…&state=….
import { t } from '../i18n';
import { api, bodyOf } from './client';
import { prefix } from './paths';
import { useApi } from './queries';
import { logInWith } from './session';

/** How people can sign in; undefined while that loads, and at a node that has only local accounts. */
export const useSignIn = () => useApi('/sign-in', undefined, 30_000).data;

/** The description of a field for a new password. */
export function usePasswordRule() {
  const n = useSignIn()?.minPasswordLength ?? 0;
  return n > 1 ? t('At least {n} characters.', { n }) : undefined;
}

export const sourceNames = { ldap: 'LDAP', oidc: 'OpenID Connect' };

const flowKey = 'rollcall-oidc-flow';
const stateKey = 'rollcall-oidc-state';
const pageKey = 'rollcall-oidc-page';

/** Sends the browser to the provider. Only this tab can finish the sign-in, because only it has the flow. */
export async function startOidc() {
  const { url, flow } = await bodyOf(api.POST('/oidc/start', { body: {} }));
  sessionStorage.setItem(flowKey, flow);
  sessionStorage.setItem(stateKey, new URL(url).searchParams.get('state') ?? '');
  sessionStorage.setItem(pageKey, location.pathname + location.search);
  location.assign(url);
}

/** The address of a page if it is one of the console, and otherwise that of the first page. */
function withinConsole(page: string | null) {
  const home = new URL(`${prefix}/ui/`, location.origin);
  const url = new URL(page?.startsWith(home.pathname) ? page : home, home);
  return url.href.startsWith(home.href) ? url : home;
}

async function finishOidc(answer: URLSearchParams, flow: string | null, state: string | null) {
  const refusal = answer.get('error');
  // Anybody can write an error into the address, so it needs this tab's state. The node checks the state of a code.
  const foreign = refusal !== null && (!state || answer.get('state') !== state);
  if (!flow || foreign) throw new Error(t('This sign-in was not started in this tab, or is over. Please start again.'));
  if (refusal !== null) throw new Error(refusal);
  const body = { flow, code: answer.get('code') ?? '', state: answer.get('state') ?? '' };
  await logInWith(await bodyOf(api.POST('/oidc/finish', { body })));
}

/**
 * Finishes a sign-in if the browser has just come back from the provider. Call it once, before the first render: it
 * replaces the address, and so the code in the history, with the page on which the sign-in began. The promise gives the
 * failure; after a success the page reloads.
 */
export function resumeOidc(): Promise<Error | null> | undefined {
  const query = /^#\/oidc\?(.*)$/.exec(location.hash)?.[1];
  if (query === undefined) return undefined;
  const flow = sessionStorage.getItem(flowKey);
  const state = sessionStorage.getItem(stateKey);
  history.replaceState(null, '', withinConsole(sessionStorage.getItem(pageKey)));
  sessionStorage.removeItem(flowKey);
  sessionStorage.removeItem(stateKey);
  sessionStorage.removeItem(pageKey);
  return finishOidc(new URLSearchParams(query), flow, state).then(
    () => null,
    (error: Error) => error,
  );
}
