import { Group } from '@mantine/core';
import { api, withQuery, type Schemas } from '../../api/client';
import { useCaller } from '../../api/session';
import { sourceNames, useSignIn } from '../../api/signin';
import { PasswordDialog } from '../../app/PasswordDialog';
import { basisOf } from '../../change/basis';
import { ChangeButton, ConfirmButton } from '../../change/ChangeButton';
import { reportRemoval } from '../../change/removal';
import type { Column } from '../../ui/DataTable';
import { Captioned } from '../../ui/text';
import { userBasis } from './basis';
import { adminRole, UserDialog } from './dialogs';
import { lossOfAccess, reportKept, revoke } from './revoke';
import { t } from './words';

type User = Schemas['User'];

/** Whether an imported user becomes a person from the directory at the first login. A password would prevent that. */
function useAwaitsLogin({ name, noPassword, source }: User) {
  return useSignIn()?.ldap && noPassword && !source && name.startsWith('LDAP_');
}

function Name({ user }: { user: User }) {
  const { name, source, subject, noPassword } = user;
  if (useAwaitsLogin(user)) return <Captioned text={name} caption={t('LDAP, not signed in yet')} />;
  if (source === 'oidc') return <Captioned text={name} caption={`${sourceNames.oidc}: ${subject}`} />;
  return (
    <Captioned text={name} caption={source ? sourceNames[source] : noPassword ? t('No password yet') : undefined} />
  );
}

/** The server wants the current password of those who change their own. */
function PasswordButton({ user }: { user: User }) {
  const own = useCaller().user === user.name;
  if (useAwaitsLogin(user) || user.source) return null;
  return (
    <ChangeButton label={t('Set password')}>{own ? <PasswordDialog /> : <UserDialog existing={user} />}</ChangeButton>
  );
}

/** What a group gives cannot be withdrawn here. */
function AdminButton({ user }: { user: User }) {
  const { name, roles, groupRoles } = user;
  const [bound, grouped] = [roles.includes(adminRole), groupRoles?.includes(adminRole)];
  const grant = (reason: string) =>
    api.PUT('/role', withQuery({ role: adminRole, user: name, reason })).then(() => ({}));
  const withdrawal = grouped
    ? t('A group also gives this role, so the user keeps it.')
    : `${t('The user keeps all other roles. The last administrator cannot be withdrawn.')} ${lossOfAccess()}`;
  const isMine = (present?: User) => {
    if (present?.roles.includes(adminRole) !== !bound) return false;
    return (bound && grouped && reportKept('kept')) || true;
  };
  if (grouped && !bound) return null;
  return (
    <ConfirmButton
      name={bound ? 'withdraw-admin' : 'make-admin'}
      action={bound ? t('Withdraw admin') : t('Make admin')}
      subject={name}
      effect={bound ? withdrawal : t('An administrator may read and change everything, including accounts.')}
      danger={bound}
      basis={basisOf({ ...userBasis(user), isMine })}
      apply={(reason) => (bound ? revoke(adminRole, name, reason) : grant(reason))}
      report={reportKept}
    />
  );
}

export const userColumns: Column<User>[] = [
  { title: 'User', cell: (user) => <Name user={user} /> },
  {
    title: 'Roles',
    cell: ({ roles, groupRoles }) => (
      <Captioned
        text={roles.join(', ')}
        caption={groupRoles && t('From groups: {roles}', { roles: groupRoles.join(', ') })}
      />
    ),
  },
  {
    title: 'Actions',
    width: 360,
    cell: (user) => (
      <Group gap={6}>
        <PasswordButton user={user} />
        <AdminButton user={user} />
        <ConfirmButton
          name="delete-user"
          action={t('Delete')}
          subject={user.name}
          effect={
            user.source
              ? t('Their logins end and their bound roles go. They can sign in again while a group gives them a role.')
              : t(
                  'Running applications of this user lose their instances, lists and configurations. Move them to a second user first.',
                )
          }
          danger
          basis={basisOf({ ...userBasis(user), tag: ({ tag }) => tag, isMine: (present) => !present })}
          apply={(reason, condition) =>
            api.DELETE('/user', { ...withQuery({ user: user.name, reason }), ...condition })
          }
          report={reportRemoval}
        />
      </Group>
    ),
  },
];
