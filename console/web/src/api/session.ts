import { createContext, use } from 'react';
import { api, bodyOf, consoleHeader, type Schemas } from './client';

export const CallerContext = createContext<Pick<Schemas['Identity'], 'auth' | 'user' | 'admin'>>({
  auth: true,
  admin: false,
});

export const useCaller = () => use(CallerContext);

/** Whether the caller may change namespaces, accounts, switches and members. */
export function useIsAdmin() {
  const { auth, admin } = useCaller();
  return admin || !auth;
}

/** Stores the token in the HttpOnly cookie, or deletes the cookie. The reload drops the previous user's data. */
async function setCookie(token?: string) {
  const headers = { ...consoleHeader, ...(token && { Authorization: `Bearer ${token}` }) };
  const response = await fetch('/ui/cookie', { method: 'PUT', headers });
  if (!response.ok) throw new Error(await response.text());
  location.reload();
}

export async function logIn(body: Schemas['Credentials']) {
  const { token } = await bodyOf(api.POST('/login', { body }));
  await setCookie(token);
}

export const logOut = () => setCookie();
