import { Group } from '@mantine/core';
import { api, withQuery, type Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { useCaller } from '../../api/session';
import { useNamespaceLabel } from '../../app/namespaces';
import { PasswordDialog } from '../../app/PasswordDialog';
import { ChangeButton, ConfirmButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { DataTable, type Column } from '../../ui/DataTable';
import { Page, Panel } from '../../ui/layout';
import { ListPanel, Truncation } from '../../ui/ListPanel';
import { Loaded, Notice } from '../../ui/status';
import { Captioned, UserText } from '../../ui/text';
import { actionNames, PermissionDialog, RoleDialog, UserDialog } from './dialogs';
import { Tokens } from './Tokens';

/** The server wants the current password of those who change their own. */
function PasswordButton({ user }: { user: string }) {
  const own = useCaller().user === user;
  return (
    <ChangeButton label={t('Set password')}>{own ? <PasswordDialog /> : <UserDialog existing={user} />}</ChangeButton>
  );
}

function AdminButton({ user, admin }: { user: string; admin: boolean }) {
  const query = (reason: string) => withQuery({ role: 'ROLE_ADMIN', user, reason });
  return (
    <ConfirmButton
      action={admin ? t('Withdraw admin') : t('Make admin')}
      subject={user}
      effect={
        admin
          ? t('The user keeps all other roles. The last administrator cannot be withdrawn.')
          : t('An administrator may read and change everything, including accounts.')
      }
      danger={admin}
      apply={(reason) => (admin ? api.DELETE('/role', query(reason)) : api.PUT('/role', query(reason)))}
    />
  );
}

const userColumns: Column<Schemas['User']>[] = [
  {
    title: 'User',
    cell: ({ name, noPassword }) => <Captioned text={name} caption={noPassword ? t('No password yet') : undefined} />,
  },
  { title: 'Roles', cell: ({ roles }) => <UserText text={roles.join(', ')} /> },
  {
    title: 'Actions',
    width: 360,
    cell: ({ name: user, admin }) => (
      <Group gap={6}>
        <PasswordButton user={user} />
        <AdminButton user={user} admin={admin} />
        <ConfirmButton
          action={t('Delete')}
          subject={user}
          danger
          apply={(reason) => api.DELETE('/user', withQuery({ user, reason }))}
        />
      </Group>
    ),
  },
];

const bindingColumns: Column<{ role: string; user: string }>[] = [
  { title: 'Role', cell: ({ role }) => <Captioned text={role} /> },
  { title: 'User', cell: ({ user }) => <UserText text={user} /> },
  {
    title: 'Actions',
    width: 240,
    cell: (row) => (
      <ConfirmButton
        action={t('Revoke')}
        subject={`${row.user}: ${row.role}`}
        danger
        apply={(reason) => api.DELETE('/role', withQuery({ ...row, reason }))}
      />
    ),
  },
];

function Resource({ resource }: { resource: string }) {
  const [id = ''] = resource.split(':');
  const label = useNamespaceLabel()(id);
  return <Captioned text={resource} caption={label === id ? undefined : label} />;
}

const permissionColumns: Column<Schemas['Permission']>[] = [
  { title: 'Role', cell: ({ role }) => <Captioned text={role} /> },
  { title: 'Resource', cell: ({ resource }) => <Resource resource={resource} /> },
  { title: 'Allows', cell: ({ action }) => t(actionNames[action]) },
  {
    title: 'Actions',
    width: 240,
    cell: (row) => (
      <ConfirmButton
        action={t('Revoke')}
        subject={`${row.role}: ${row.resource}`}
        danger
        apply={(reason) => api.DELETE('/permission', withQuery({ ...row, reason }))}
      />
    ),
  },
];

export function AccessPage() {
  const { auth } = useCaller();
  const users = useApi('/users', { limit: maxRows });
  const roles = useApi('/roles', { limit: maxRows });
  return (
    <Page title={t('Access')} subtitle={t('Users have roles, and roles have permissions.')}>
      {!auth && <Notice tone="plain">{t('Accounts take effect when the nodes run with --auth.')}</Notice>}
      <ListPanel
        title={t('Users')}
        actions={
          <ChangeButton label={t('New user')}>
            <UserDialog />
          </ChangeButton>
        }
        query={users}
        columns={userColumns}
        rowKey={({ name }) => name}
      />
      <Loaded query={roles}>
        {(list) => (
          <>
            <Roles roles={list.items} />
            <Truncation list={list} />
          </>
        )}
      </Loaded>
      <Tokens />
    </Page>
  );
}

function Roles({ roles }: { roles: Schemas['Role'][] }) {
  const bindings = roles.flatMap(({ name, users }) => users.map((user) => ({ role: name, user })));
  const permissions = roles.flatMap((role) => role.permissions);
  return (
    <>
      <Panel
        title={t('Roles')}
        actions={
          <ChangeButton label={t('Assign role')}>
            <RoleDialog />
          </ChangeButton>
        }
      >
        <DataTable rows={bindings} columns={bindingColumns} rowKey={JSON.stringify} />
      </Panel>
      <Panel
        title={t('Permissions')}
        actions={
          <ChangeButton label={t('Grant permission')}>
            <PermissionDialog />
          </ChangeButton>
        }
      >
        <DataTable rows={permissions} columns={permissionColumns} rowKey={JSON.stringify} />
      </Panel>
    </>
  );
}
