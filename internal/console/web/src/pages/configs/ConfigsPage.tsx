import { Anchor, Button, Group, NativeSelect, TextInput } from '@mantine/core';
import { useMap } from '@mantine/hooks';
import { useEffect, useEffectEvent } from 'react';
import { Link, useLocation } from 'wouter';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { configKey, mayChange, type ConfigKey } from '../../api/configs';
import { useApi } from '../../api/queries';
import { useMayChangeConfigs, useMayUseConfigs } from '../../api/session';
import { configLink, defaultGroup, link, useParam } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { ConfigsElsewhere } from '../../app/FoundElsewhere';
import { OtherNamespaces } from '../../app/OtherNamespaces';
import { ChangeButton } from '../../change/ChangeButton';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { t } from '../../i18n';
import { formatBytes, formatCount, revealControls } from '../../i18n/format';
import { useCursors } from '../../ui/cursors';
import { DataTable, pageSize, type Column, type Selection } from '../../ui/DataTable';
import { SearchFilter, useSearchText } from '../../ui/filters';
import { Page, Panel } from '../../ui/layout';
import { NoRows } from '../../ui/NoRows';
import { ErrorNotice, Loaded, Notice, Status } from '../../ui/status';
import { Ago, Hint, maxName, UserText } from '../../ui/text';
import { RollbackDialog } from '../config/dialogs';
import { useUnpublished } from '../config/edits';
import { authorOf } from '../config/words';
import { Drafts } from '../drafts/Drafts';
import { BatchCloneDialog, BatchDeleteDialog } from './batch';
import { useExport } from './Export';
import { GroupFilter } from './GroupFilter';
import { ImportDialog } from './ImportDialog';
import { Listened } from './Listened';
import { explainOutage } from './outage';
import type { Filter } from './zip';

type Summary = Schemas['ConfigSummary'];

export function ConfigsPage() {
  const [namespace] = useParam('namespace');
  // It outlasts pages and searches, so that a batch can be collected from several.
  const selected = useMap<string, ConfigKey>();
  const [show, setShow] = useParam('show');
  const deleted = show === 'deleted';
  const address = useSearchText('address');
  const content = useSearchText('content');
  const filter = {
    namespace,
    group: useParam('inGroup')[0],
    search: useSearchText('q'),
    content: deleted ? '' : content,
  };
  const ticked = [...selected.values()].filter((key) => key.namespace === namespace);
  const download = useExport({ filter, ticked, address });
  const actions = (
    <>
      <Button
        component={Link}
        href={link('/changes', { namespace, in: namespace, kind: 'config', period: 'all' })}
        size="xs"
        variant="default"
      >
        {t('History')}
      </Button>
      {!deleted && download.button}
      {useMayUseConfigs('w', namespace) && (
        <ChangeButton label={t('Import')}>
          <ImportDialog namespace={namespace} />
        </ChangeButton>
      )}
      {useMayChangeConfigs(namespace) && (
        <ChangeButton label={t('New configuration')}>
          <NewConfigDialog namespace={namespace} />
        </ChangeButton>
      )}
    </>
  );
  return (
    <Page title={t('Configurations')} actions={actions}>
      <Group gap="xs">
        <SearchFilter name="q" label={t('Data ID, group, app or tag')} />
        <GroupFilter namespace={namespace} deleted={deleted} />
        {!deleted && <SearchFilter name="content" label={t('Text in the content')} />}
        <SearchFilter name="address" label={t('Address of a listener')} />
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
      <Unpublished />
      <Drafts />
      <ErrorNotice error={download.error} />
      {address ? (
        <Listened text={address} />
      ) : (
        <ConfigList key={namespace + show} filter={filter} deleted={deleted} selected={selected} />
      )}
    </Page>
  );
}

/** Also those that no row can mark: of a new configuration, on another page or in another namespace. */
function Unpublished() {
  const edits = useUnpublished();
  const label = useNamespaceLabel();
  return (
    edits.length > 0 && (
      <Notice tone="warn">
        <Group gap="0 12px">
          {t('Edited in this tab and not published:')}
          {edits.map(({ gray, ...name }) => (
            <Anchor
              key={configLink(name, gray)}
              component={Link}
              href={configLink(name, gray)}
              c="inherit"
              underline="always"
            >
              <UserText text={[label(name.namespace), name.dataId, gray].filter(Boolean).join(' / ')} max={maxName} />
            </Anchor>
          ))}
        </Group>
      </Notice>
    )
  );
}

function Name(config: Summary) {
  const edited = useUnpublished().some((edit) => configLink(edit) === configLink(config));
  return (
    <div>
      <Group gap="0 8px">
        <Anchor component={Link} href={configLink(config)} fw={500}>
          <UserText text={config.dataId} max={maxName} />
        </Anchor>
        {edited && <Status tone="warn">{t('not published')}</Status>}
        {config.grays && <Status tone="warn">{t('gray')}</Status>}
        {config.encrypted && <Status tone="plain">{t('encrypted')}</Status>}
      </Group>
      <div className="aside">
        <Hint>
          <UserText text={config.formal?.description} />
        </Hint>
      </div>
    </div>
  );
}

const nameColumns: Column<Summary>[] = [
  { title: 'Data ID', cell: (config) => <Name {...config} /> },
  { title: 'Group', brief: true, width: 160, cell: ({ group }) => <UserText text={group} max={maxName} /> },
];

const liveColumns: Column<Summary>[] = [
  ...nameColumns,
  { title: 'Application', width: 150, cell: ({ formal }) => <UserText text={formal?.appName} /> },
  { title: 'Type', width: 90, cell: ({ formal }) => formal?.type },
  { title: 'Size', width: 80, cell: ({ formal }) => formal && formatBytes(formal.bytes) },
  { title: 'User', brief: true, width: 98, cell: ({ formal }) => formal && <UserText text={authorOf(formal)} /> },
  { title: 'Time', brief: true, width: 90, cell: ({ formal }) => <Ago time={formal?.time} /> },
];

const deletedColumns: Column<Summary>[] = [
  ...nameColumns,
  { title: 'Reason', cell: ({ deletion }) => <UserText text={deletion?.reason} /> },
  { title: 'User', brief: true, width: 98, cell: ({ deletion }) => deletion && <UserText text={authorOf(deletion)} /> },
  { title: 'Time', brief: true, width: 90, cell: ({ deletion }) => <Ago time={deletion?.time} /> },
  {
    title: 'Actions',
    brief: true,
    width: 110,
    cell: (config) =>
      mayChange(config) && (
        <ChangeButton label={t('Restore')}>
          <RollbackDialog name={configKey(config)} />
        </ChangeButton>
      ),
  },
];

interface ListProps {
  filter: Filter;
  deleted: boolean;
  /** The ticked rows, by their links. They end with the list. */
  selected: Map<string, ConfigKey>;
}

/** The server searches and pages, so a large namespace costs the browser no more than a small one. */
function ConfigList({ filter, deleted, selected }: ListProps) {
  const [sort, setSort] = useParam('sort');
  const scope = { ...filter, deleted, sort: sort === 'time' ? 'time' : 'dataId' } as const;
  const { cursor, pager } = useCursors(scope);
  const query = explainOutage(useApi('/configs', { ...scope, limit: pageSize, cursor }));
  const forget = useEffectEvent(() => selected.clear());
  useEffect(() => () => forget(), []);
  const selection: Selection<Summary> = {
    has: (config) => selected.has(configLink(config)),
    set: (configs, on) =>
      configs.forEach((c) => (on ? selected.set(configLink(c), configKey(c)) : selected.delete(configLink(c)))),
    labelOf: ({ dataId }) => t('Select {name}', { name: revealControls(dataId) }),
  };
  const batch = { namespace: filter.namespace, configs: [...selected.values()], onDone: () => selected.clear() };
  const selectable = useMayChangeConfigs() && !deleted;
  const mayChangeHere = useMayChangeConfigs(filter.namespace);
  const creation = mayChangeHere
    ? 'No configurations yet. Press New configuration, or Import a zip from Nacos.'
    : 'No configuration here that your account may read.';
  const firstStep = deleted ? 'No deleted configuration can be restored here.' : creation;
  const actions =
    selected.size > 0 ? (
      <>
        <Hint>{t('Selected: {n}', { n: formatCount(selected.size) })}</Hint>
        <ChangeButton label={t('Clone')}>
          <BatchCloneDialog {...batch} />
        </ChangeButton>
        {mayChangeHere && (
          <ChangeButton label={t('Delete')}>
            <BatchDeleteDialog {...batch} />
          </ChangeButton>
        )}
        <Button size="xs" variant="default" onClick={batch.onDone}>
          {t('Select none')}
        </Button>
      </>
    ) : (
      <>
        {query.data && <Hint>{t('Total: {n}', { n: formatCount(query.data.total) })}</Hint>}{' '}
        <NativeSelect
          size="xs"
          aria-label={t('Order')}
          data={[
            { value: '', label: t('By name') },
            { value: 'time', label: t('Newest first') },
          ]}
          value={sort}
          onChange={(event) => setSort(event.target.value)}
        />
      </>
    );
  return (
    <Panel title={deleted ? t('Deleted') : t('Configurations')} actions={actions}>
      <Loaded query={query}>
        {({ items, total, next }) => (
          <>
            <DataTable
              rows={items}
              columns={deleted ? deletedColumns : liveColumns}
              selection={selectable ? selection : undefined}
              rowKey={(config) => configLink(config)}
              empty={<NoRows filtered={filter.search || filter.content || filter.group}>{t(firstStep)}</NoRows>}
            />
            {total === 0 && filter.search && <ConfigsElsewhere text={filter.search} />}
            {total === 0 && !deleted && <OtherNamespaces of="configs" />}
            {pager(next, total)}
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
      name="new-config"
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
