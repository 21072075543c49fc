import { Anchor, Group, TextInput } from '@mantine/core';
import { Link } from 'wouter';
import { api, withQuery, type Schemas } from '../api/client';
import { maxRows, useApi } from '../api/queries';
import { useIsAdmin } from '../api/session';
import { defaultNamespace, link } from '../app/location';
import { ChangeButton, ConfirmButton } from '../change/ChangeButton';
import { ChangeDialog } from '../change/ChangeDialog';
import { useFields } from '../change/fields';
import { t } from '../i18n';
import { formatCount } from '../i18n/format';
import type { Column } from '../ui/DataTable';
import { Page } from '../ui/layout';
import { ListPanel } from '../ui/ListPanel';
import { HealthStatus } from '../ui/registry';
import { Captioned, UserText } from '../ui/text';

type Namespace = Schemas['Namespace'];

export function NamespacesPage() {
  const admin = useIsAdmin();
  const namespaces = useApi('/namespaces', { limit: maxRows });
  const columns: Column<Namespace>[] = [
    {
      title: 'Namespace',
      cell: ({ id }) => (
        <Anchor component={Link} href={link('/services', { namespace: id })} fw={500}>
          <UserText text={id} />
        </Anchor>
      ),
    },
    { title: 'Name', cell: ({ name, description }) => <Captioned text={name} caption={description} /> },
    { title: 'Services', cell: ({ services }) => formatCount(services) },
    { title: 'Instances', cell: ({ instances }) => formatCount(instances) },
    { title: 'Status', cell: (namespace) => <HealthStatus {...namespace} /> },
    {
      title: 'Actions',
      width: 170,
      hidden: !admin,
      cell: (namespace) => namespace.id !== defaultNamespace && <Actions {...namespace} />,
    },
  ];
  return (
    <Page title={t('Namespaces')}>
      <ListPanel
        title={t('All namespaces')}
        actions={
          admin && (
            <ChangeButton label={t('New namespace')}>
              <NamespaceDialog />
            </ChangeButton>
          )
        }
        query={namespaces}
        columns={columns}
        rowKey={({ id }) => id}
      />
    </Page>
  );
}

function Actions(namespace: Namespace) {
  const remove = (reason: string) => api.DELETE('/namespace', withQuery({ namespace: namespace.id, reason }));
  return (
    <Group gap={6}>
      <ChangeButton label={t('Edit')}>
        <NamespaceDialog {...namespace} />
      </ChangeButton>
      <ConfirmButton action={t('Delete')} subject={namespace.id} danger apply={remove} />
    </Group>
  );
}

function NamespaceDialog({ id = '', name = '', description = '' }: Partial<Namespace>) {
  const [{ namespace, ...body }, bind] = useFields({ namespace: id, name, description });
  return (
    <ChangeDialog
      action={t('Save')}
      subject={namespace}
      apply={(reason) => api.PUT('/namespace', { ...withQuery({ namespace, reason }), body })}
    >
      {!id && <TextInput label="ID" required data-autofocus {...bind('namespace')} />}
      <TextInput label={t('Name')} {...bind('name')} />
      <TextInput label={t('Description')} {...bind('description')} />
    </ChangeDialog>
  );
}
