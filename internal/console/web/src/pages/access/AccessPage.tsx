import { api, withQuery, type Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { useCaller } from '../../api/session';
import { useNamespaceLabel } from '../../app/namespaces';
import { ChangeButton, ConfirmButton } from '../../change/ChangeButton';
import { reportRemoval } from '../../change/removal';
import { DataTable, type Column } from '../../ui/DataTable';
import { Page, Panel } from '../../ui/layout';
import { ListPanel, Truncation } from '../../ui/ListPanel';
import { Loaded, Notice } from '../../ui/status';
import { Captioned } from '../../ui/text';
import { isGranted } from './basis';
import { bindingColumns, bindingsOf } from './bindings';
import { actionNames, RoleDialog, UserDialog } from './dialogs';
import { PermissionDialog } from './PermissionDialog';
import { lossOfAccess } from './revoke';
import { Tokens } from './Tokens';
import { userColumns } from './users';
import { t } from './words';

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
        name="revoke-permission"
        action={t('Revoke')}
        subject={`${row.role}: ${row.resource}`}
        effect={lossOfAccess()}
        danger
        isStored={async () => !(await isGranted(row))}
        apply={(reason) => api.DELETE('/permission', withQuery({ ...row, reason }))}
        report={reportRemoval}
      />
    ),
  },
];

export function AccessPage() {
  const { authMode } = useCaller();
  const users = useApi('/users', { limit: maxRows });
  const roles = useApi('/roles', { limit: maxRows });
  return (
    <Page title={t('Access')} subtitle={t('Users have roles, and roles have permissions.')}>
      {authMode === 'off' && (
        <Notice tone="plain">
          {t(
            'This cluster is open: only administration from another machine needs an account. Permissions limit applications once the nodes run with --auth.',
          )}
        </Notice>
      )}
      {authMode === 'remote' && (
        <Notice tone="plain">
          {t("Other machines need an account. A node's own machine needs none, unless the nodes run with --auth.")}
        </Notice>
      )}
      <ListPanel
        title={t('Users')}
        actions={
          <ChangeButton label={t('New user')}>
            <UserDialog />
          </ChangeButton>
        }
        query={users}
        columns={userColumns}
        empty={<>{t('No users yet. Press New user, and then assign a role.')}</>}
        rowKey={({ name }) => name}
      />
      <Loaded query={roles}>
        {(list) => (
          <>
            <Roles roles={list.items} users={users.data?.items ?? []} />
            <Truncation list={list} />
          </>
        )}
      </Loaded>
      <Tokens />
    </Page>
  );
}

function Roles({ roles, users }: { roles: Schemas['Role'][]; users: Schemas['User'][] }) {
  const bindings = roles.flatMap(bindingsOf);
  const permissions = roles.flatMap((role) => role.permissions);
  return (
    <>
      <Panel
        title={t('Roles')}
        actions={
          <ChangeButton label={t('Assign role')}>
            <RoleDialog users={users} roles={roles} />
          </ChangeButton>
        }
      >
        <DataTable
          rows={bindings}
          columns={bindingColumns}
          empty={<>{t('No roles yet. Assign one to a user, and then grant it a permission.')}</>}
          rowKey={JSON.stringify}
        />
      </Panel>
      <Panel
        title={t('Permissions')}
        actions={
          <ChangeButton label={t('Grant permission')}>
            <PermissionDialog roles={roles} />
          </ChangeButton>
        }
      >
        <DataTable
          rows={permissions}
          columns={permissionColumns}
          empty={<>{t('No permissions yet. Grant one to a role, so that its users can read or write a namespace.')}</>}
          rowKey={JSON.stringify}
        />
      </Panel>
    </>
  );
}
