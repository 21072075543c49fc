import { TextInput } from '@mantine/core';
import { api, withQuery, type Schemas } from '../../api/client';
import { usePasswordRule, useSignIn } from '../../api/signin';
import { basisOf, type Condition } from '../../change/basis';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { SuggestInput } from '../../change/SuggestInput';
import { hasPassword, isBound, readUser, userBasis } from './basis';
import { t } from './words';

export const adminRole = 'ROLE_ADMIN';

export const tokenActionNames = { r: 'Read', w: 'Write', rw: 'Read and write' } as const;

/** Only a role can draft and approve. */
export const actionNames = { ...tokenActionNames, rd: 'Read and draft', rda: 'Read, draft and approve' } as const;

/** Creates a user, or sets the password of an existing one. */
export function UserDialog({ existing }: { existing?: Schemas['User'] }) {
  const [{ user, password }, bind] = useFields({ user: existing?.name ?? '', password: '' });
  const rule = usePasswordRule();
  const isMine = async (present?: Schemas['User']) => present !== undefined && (await hasPassword(user, password));
  const basis = existing
    ? basisOf({ ...userBasis(existing), tag: ({ tag }) => tag, isMine })
    : basisOf({ read: () => readUser(user), values: () => ({}), isMine, taken: () => t('This user exists already.') });
  const apply = (reason: string, condition: Condition): Promise<unknown> =>
    existing
      ? api.PUT('/user', { ...withQuery({ user, reason }), ...condition, body: { password } })
      : api.POST('/users', { ...withQuery({ reason }), body: { user, password } });
  return (
    <ChangeDialog
      name={existing ? 'set-password' : 'new-user'}
      action={existing ? t('Set password') : t('Save')}
      title={existing ? undefined : t('New user')}
      subject={user}
      effect={
        existing && !existing.noPassword
          ? t(
              'A new password ends all logins. Running applications of this user lose their instances, lists and configurations until they restart with it. Move them to a second user first.',
            )
          : undefined
      }
      basis={basis}
      apply={apply}
    >
      {!existing && <TextInput label={t('User')} required data-autofocus autoComplete="off" {...bind('user')} />}
      <TextInput
        label={t('Password')}
        description={rule}
        required
        data-autofocus
        type="password"
        autoComplete="new-password"
        {...bind('password')}
      />
    </ChangeDialog>
  );
}

/** Binds a role to a user, or to a person who has not signed in yet. */
export function RoleDialog({ users, roles }: { users: Schemas['User'][]; roles: Schemas['Role'][] }) {
  const [{ user, role, subject }, bind] = useFields({ user: '', role: '', subject: '' });
  const signIn = useSignIn();
  const names = users.map(({ name }) => name);
  const needsSubject = signIn?.oidc && user.startsWith('OIDC_') && !names.includes(user);
  const newcomers = [signIn?.ldap && 'LDAP_name', signIn?.oidc && 'OIDC_name'].filter(Boolean).join(', ');
  return (
    <ChangeDialog
      name="assign-role"
      action={t('Assign role')}
      subject={role}
      effect={t('Choose a role, or type the name of a new one.')}
      isStored={() => isBound(role, user)}
      apply={(reason) =>
        api.PUT('/role', withQuery({ user, role, subject: needsSubject ? subject.trim() : '', reason }))
      }
    >
      <SuggestInput
        label={t('User')}
        description={newcomers && t('For a person who has not signed in yet: {names}', { names: newcomers })}
        required
        data-autofocus
        options={names}
        {...bind('user')}
      />
      {needsSubject && (
        <TextInput
          label={t('Subject')}
          description={t('The id of the person at the provider: the claim sub.')}
          required
          {...bind('subject')}
        />
      )}
      <SuggestInput label={t('Role')} required options={roles.map(({ name }) => name)} {...bind('role')} />
    </ChangeDialog>
  );
}
