import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { findNow } from '../../api/present';
import { t } from './words';

export const readUser = (user: string) => findNow('/users', ({ name }) => name === user);

const readRole = (role: string) => findNow('/roles', ({ name }) => name === role);

/** The node ignores the case of a name from the directory. */
export async function isBound(role: string, user: string) {
  const same = (name: string) => (user.startsWith('LDAP_') ? name.toLowerCase() === user.toLowerCase() : name === user);
  return Boolean((await readRole(role))?.users.some(same));
}

export async function isGranted({ role, resource, action }: Schemas['Permission']) {
  const granted = (await readRole(role))?.permissions ?? [];
  return granted.some((other) => other.resource === resource && other.action === action);
}

/** Only the node can tell whose password a user has. */
export async function hasPassword(user: string, password: string) {
  const trial = await bodyOf(api.PUT('/user', { ...withQuery({ user, dryRun: true }), body: { password } }));
  return !trial.changed;
}

/** The common part of the basis of a change to a user. The end of the tag shows that the password is another. */
export const userBasis = (seen: Schemas['User']) => ({
  seen,
  read: () => readUser(seen.name),
  values: ({ roles, tag }: Schemas['User']) => ({
    [t('Roles')]: roles.join(', '),
    [t('Password')]: tag === seen.tag ? t('Unchanged') : t('Set anew ({mark})', { mark: String(tag).slice(-4) }),
  }),
});
