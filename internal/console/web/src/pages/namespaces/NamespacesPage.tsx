import { Anchor, Group, TextInput } from '@mantine/core';
import { Link } from 'wouter';
import { api, withQuery, type Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { useIsUnrestricted, useOffersAdministration } from '../../api/session';
import { defaultNamespace, link } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { basisOf } from '../../change/basis';
import { ChangeButton } from '../../change/ChangeButton';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { formatBytes, formatCount } from '../../i18n/format';
import type { Column } from '../../ui/DataTable';
import { Page } from '../../ui/layout';
import { ListPanel } from '../../ui/ListPanel';
import { mirrorTone } from '../../ui/mirrors';
import { HealthStatus } from '../../ui/registry';
import { Status } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import { DeleteNamespace } from './DeleteNamespace';
import { Fallbacks } from './Fallbacks';
import { Mirrors } from './Mirrors';
import { QuotaDialog, Usage } from './quotas';
import { readNamespace } from './read';
import { t } from './words';

type Namespace = Schemas['Namespace'];

export function NamespacesPage() {
  const edits = useIsUnrestricted();
  const namespaces = useApi('/namespaces', { limit: maxRows });
  const quotas = useApi('/quotas', { limit: maxRows }).data?.items;
  const quotaOf = ({ id }: Namespace) => quotas?.find(({ namespace }) => namespace === id);
  const drafts = useApi('/configs/drafts', { limit: maxRows }).data?.items ?? [];
  const draftsOf = ({ id }: Namespace) => drafts.filter(({ namespace }) => namespace === id).length;
  const keepsTexts = (row: Namespace) => draftsOf(row) > 0 || Boolean(quotaOf(row)?.configs?.historyBytes);
  const columns: Column<Namespace>[] = [
    { title: 'Name', cell: (namespace) => <Name {...namespace} /> },
    { title: 'ID', cell: ({ id }) => <UserText text={id} max={maxName} /> },
    { title: 'Services', cell: (row) => <Usage used={row.services} limit={quotaOf(row)?.quota.services} /> },
    { title: 'Instances', cell: (row) => <Usage used={row.instances} limit={quotaOf(row)?.quota.instances} /> },
    {
      title: 'Configurations',
      cell: (row) => <Configs count={row.configs} drafts={draftsOf(row)} known={quotaOf(row)} />,
    },
    {
      title: 'Memory',
      cell: (row) => {
        const known = quotaOf(row);
        return known ? <Usage used={known.used.bytes} limit={known.quota.bytes} format={formatBytes} /> : '–';
      },
    },
    { title: 'Status', cell: (row) => <NamespaceStatus {...row} keepsTexts={keepsTexts(row)} /> },
    {
      title: 'Actions',
      width: 190,
      hidden: !edits,
      // Not before the quotas have loaded: the dialog would offer to replace them with none.
      cell: (row) => quotas && <Actions namespace={row} quota={quotaOf(row)?.quota} />,
    },
  ];
  return (
    <Page title={t('Namespaces')}>
      <ListPanel
        title={t('All namespaces')}
        actions={
          edits && (
            <ChangeButton label={t('New namespace')}>
              <NamespaceDialog />
            </ChangeButton>
          )
        }
        query={namespaces}
        columns={columns}
        rowKey={({ id }) => id}
      />
      <Mirrors />
      {namespaces.data && <Fallbacks namespaces={namespaces.data.items} />}
    </Page>
  );
}

/** keepsTexts stands for drafts, and for deleted configurations that can be restored. */
function NamespaceStatus({ mirror, fallbacks, keepsTexts, ...counts }: Namespace & { keepsTexts: boolean }) {
  if (mirror) return <Status tone={mirrorTone(mirror)}>{`${t('mirror')} · ${t(mirror.state)}`}</Status>;
  const borrows = fallbacks?.some(({ borrowing }) => borrowing > 0);
  const inUse = counts.services + counts.configs > 0 || keepsTexts;
  if (inUse && counts.instances === 0 && !borrows) return <Status tone="plain">{t('no instances')}</Status>;
  return <HealthStatus {...counts} borrows={borrows} />;
}

function Name({ id, name, description }: Namespace) {
  return (
    <div>
      <Anchor component={Link} href={link('/services', { namespace: id })} fw={500}>
        <UserText text={name || id} />
      </Anchor>
      <Hint>
        <UserText text={description} max={200} />
      </Hint>
    </div>
  );
}

/** How many configurations a namespace has, and the memory that they take with their history. */
function Configs({ count, drafts, known }: { count: number; drafts: number; known?: Schemas['NamespaceQuota'] }) {
  const { contentBytes = 0, historyBytes = 0, spareBytes } = known?.configs ?? {};
  const used = contentBytes + historyBytes;
  const limit = known?.quota.configBytes;
  return (
    <div>
      {formatCount(count)}
      {drafts > 0 && <Hint>{t('Drafts: {n}', { n: formatCount(drafts) })}</Hint>}
      {Boolean(used || limit) && (
        <Hint>
          <Usage used={used} spare={spareBytes} limit={limit} format={formatBytes} />
          {historyBytes > 0 && ` · ${t('history {size}', { size: formatBytes(historyBytes) })}`}
        </Hint>
      )}
    </div>
  );
}

function Actions({ namespace, quota }: { namespace: Namespace; quota?: Schemas['Quota'] }) {
  const admin = useOffersAdministration();
  const label = useNamespaceLabel()(namespace.id);
  return (
    <Group className="one-line" gap={6}>
      {admin && (
        <ChangeButton administration label={t('Quota')}>
          <QuotaDialog namespace={namespace.id} label={label} quota={quota} />
        </ChangeButton>
      )}
      {namespace.id !== defaultNamespace && (
        <>
          <ChangeButton label={t('Edit')}>
            <NamespaceDialog seen={namespace} />
          </ChangeButton>
          {admin && !namespace.mirror && (
            <ChangeButton administration label={t('Delete')}>
              <DeleteNamespace seen={namespace} label={label} />
            </ChangeButton>
          )}
        </>
      )}
    </Group>
  );
}

const fieldsOf = ({ id = '', name = '', description = '' }: Partial<Namespace> = {}) => ({
  namespace: id,
  name,
  description,
});

function NamespaceDialog({ seen }: { seen?: Namespace }) {
  const [{ namespace, ...body }, bind, rebase] = useFields(fieldsOf(seen));
  const id = seen?.id;
  const basis = basisOf({
    seen,
    read: () => readNamespace(namespace),
    values: ({ name, description }) => ({ [t('Name')]: name, [t('Description')]: description }),
    tag: ({ tag = 0 }) => tag,
    isMine: (present) =>
      Boolean(present?.manual) &&
      present?.name === (body.name || namespace) &&
      fieldsOf(present).description === body.description,
    taken: ({ name = namespace }) => t('This ID is taken, by the namespace “{name}”. Choose another.', { name }),
    rebase: (present, before) => rebase(fieldsOf(present), fieldsOf(before)),
  });
  return (
    <ChangeDialog
      name={id ? 'edit-namespace' : 'new-namespace'}
      action={t('Save')}
      title={id ? undefined : t('New namespace')}
      subject={namespace}
      basis={basis}
      apply={(reason, condition) => api.PUT('/namespace', { ...withQuery({ namespace, reason }), ...condition, body })}
    >
      {!id && <TextInput label="ID" required data-autofocus {...bind('namespace')} />}
      <TextInput label={t('Name')} {...bind('name')} />
      <TextInput label={t('Description')} {...bind('description')} />
    </ChangeDialog>
  );
}
