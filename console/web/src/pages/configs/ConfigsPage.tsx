import { Anchor, Button, Group, NativeSelect, TextInput } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { Link, useLocation } from 'wouter';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { configKey } from '../../api/configs';
import { useApi, type QueryOf } from '../../api/queries';
import { useMayUseConfigs } from '../../api/session';
import { configLink, defaultGroup, useParam } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { ChangeButton } from '../../change/ChangeButton';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { t } from '../../i18n';
import { formatBytes, formatCount, revealControls } from '../../i18n/format';
import { DataTable, Pager, pageSize, type Column } from '../../ui/DataTable';
import { saveFile } from '../../ui/download';
import { NamespaceFilter, SearchFilter, useSearchText } from '../../ui/filters';
import { Page, Panel } from '../../ui/layout';
import { ErrorNotice, Loaded, Status } from '../../ui/status';
import { Ago, Hint, maxName, UserText } from '../../ui/text';
import { RollbackDialog } from '../config/dialogs';
import { authorOf } from '../config/words';
import { ImportDialog } from './ImportDialog';
import { explainOutage } from './outage';

type Summary = Schemas['ConfigSummary'];
type Filter = QueryOf<'/configs/export'> & { namespace: string };

async function exportZip(filter: Filter) {
  const zip = await bodyOf(api.GET('/configs/export', { ...withQuery(filter), parseAs: 'blob' }));
  saveFile(`configs-${filter.namespace}.zip`, zip);
}

export function ConfigsPage() {
  const [namespace] = useParam('namespace');
  const [show, setShow] = useParam('show');
  const deleted = show === 'deleted';
  const content = useSearchText('content');
  const filter = { namespace, search: useSearchText('q'), content: deleted ? '' : content };
  const download = useMutation({ mutationFn: () => exportZip(filter) });
  const actions = (
    <>
      {!deleted && (
        <Button
          size="xs"
          className="change"
          variant="default"
          loading={download.isPending}
          onClick={() => download.mutate()}
        >
          {t('Export')}
        </Button>
      )}
      {useMayUseConfigs('w', namespace) && (
        <>
          <ChangeButton label={t('Import')}>
            <ImportDialog namespace={namespace} />
          </ChangeButton>
          <ChangeButton label={t('New configuration')}>
            <NewConfigDialog namespace={namespace} />
          </ChangeButton>
        </>
      )}
    </>
  );
  return (
    <Page title={t('Configurations')} actions={actions}>
      <Group gap="xs">
        <SearchFilter name="q" label={t('Data ID, group or application')} />
        {!deleted && <SearchFilter name="content" label={t('Text in the content')} />}
        <NamespaceFilter />
        <NativeSelect
          aria-label={t('Status')}
          data={[
            { value: '', label: t('Existing') },
            { value: 'deleted', label: t('Deleted') },
          ]}
          value={show}
          onChange={(event) => setShow(event.target.value)}
        />
      </Group>
      <ErrorNotice error={download.error} />
      <ConfigList filter={filter} deleted={deleted} />
    </Page>
  );
}

function Name(config: Summary) {
  return (
    <div>
      <Group gap="0 8px">
        <Anchor component={Link} href={configLink(config)} fw={500}>
          <UserText text={config.dataId} max={maxName} />
        </Anchor>
        {config.grays && <Status tone="warn">{t('gray')}</Status>}
        {config.encrypted && <Status tone="plain">{t('encrypted')}</Status>}
      </Group>
      <Hint>
        <UserText text={config.formal?.description} />
      </Hint>
    </div>
  );
}

const nameColumns: Column<Summary>[] = [
  { title: 'Data ID', cell: (config) => <Name {...config} /> },
  { title: 'Group', width: 160, cell: ({ group }) => <UserText text={group} max={maxName} /> },
];

const liveColumns: Column<Summary>[] = [
  ...nameColumns,
  { title: 'Application', width: 150, cell: ({ formal }) => <UserText text={formal?.appName} /> },
  { title: 'Type', width: 90, cell: ({ formal }) => formal?.type },
  { title: 'Size', width: 80, cell: ({ formal }) => formal && formatBytes(formal.bytes) },
  { title: 'User', width: 98, cell: ({ formal }) => formal && <UserText text={authorOf(formal)} /> },
  { title: 'Time', width: 90, cell: ({ formal }) => <Ago time={formal?.time} /> },
];

const deletedColumns: Column<Summary>[] = [
  ...nameColumns,
  {
    title: 'Actions',
    width: 110,
    cell: (config) =>
      config.writable && (
        <ChangeButton label={t('Restore')}>
          <RollbackDialog name={configKey(config)} />
        </ChangeButton>
      ),
  },
];

/** The server searches and pages, so a large namespace costs the browser no more than a small one. */
function ConfigList({ filter, deleted }: { filter: Filter; deleted: boolean }) {
  const scope = JSON.stringify([filter, deleted]);
  const [trail, setTrail] = useState({ scope, cursors: [] as string[] });
  const cursors = trail.scope === scope ? trail.cursors : [];
  const query = explainOutage(useApi('/configs', { ...filter, deleted, limit: pageSize, cursor: cursors.at(-1) }));
  const turn = (page: number, next?: string) => {
    if (page < cursors.length) setTrail({ scope, cursors: cursors.slice(0, page) });
    else if (next && next !== cursors.at(-1)) setTrail({ scope, cursors: [...cursors, next] });
  };
  return (
    <Panel
      title={deleted ? t('Deleted') : t('Configurations')}
      actions={query.data && <Hint>{t('Total: {n}', { n: formatCount(query.data.total) })}</Hint>}
    >
      <Loaded query={query}>
        {({ items, total, next }) => (
          <>
            <DataTable
              rows={items}
              columns={deleted ? deletedColumns : liveColumns}
              rowKey={(config) => configLink(config)}
              empty={filter.search || filter.content ? 'Nothing matches.' : undefined}
            />
            {(next || cursors.length > 0) && (
              <Pager
                page={cursors.length}
                pages={next ? Math.max(cursors.length + 2, Math.ceil(total / pageSize)) : cursors.length + 1}
                onChange={(page) => turn(page, next)}
              />
            )}
          </>
        )}
      </Loaded>
    </Panel>
  );
}

/** Asks for the name and opens the editor. Nothing is stored before the first publish. */
function NewConfigDialog({ namespace }: { namespace: string }) {
  const [, navigate] = useLocation();
  const label = useNamespaceLabel();
  const [fields, bind] = useFields({ dataId: '', group: defaultGroup });
  const key = { namespace, group: fields.group.trim(), dataId: fields.dataId.trim() };
  const open = async () => {
    const { items } = await bodyOf(api.GET('/config/history', withQuery({ ...key, limit: 1 }))); // checks the name
    if (items[0] && !items[0].deleted) throw new Error(t('This configuration exists already.'));
    navigate(configLink(key));
  };
  return (
    <ChangeDialog
      action={t('Create')}
      subject={key.dataId}
      effect={t('In namespace {name}.', { name: revealControls(label(namespace)) })}
      withoutReason
      apply={open}
      next={() => null}
    >
      <TextInput label={t('Data ID')} placeholder="order-service.yaml" required data-autofocus {...bind('dataId')} />
      <TextInput label={t('Group')} required {...bind('group')} />
    </ChangeDialog>
  );
}
