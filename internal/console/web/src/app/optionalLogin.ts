// The login of a visitor who could also go on without one.
import { useAdministrationNeedsLogin } from '../api/session';
import { createStore } from '../store';
import { mayLeave } from './unsaved';

/** Why the login page stands in for the console, if it does. */
export const optionalLogin = createStore<'chosen' | 'administration' | null>(null);

export function showLogin(why: 'chosen' | 'administration') {
  if (mayLeave()) optionalLogin.set(why);
}

/** Returns the action, or one that leads to the login if administration needs that first. */
export function useAdministration(action: () => void) {
  return useAdministrationNeedsLogin() ? () => showLogin('administration') : action;
}
