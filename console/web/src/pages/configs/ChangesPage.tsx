import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import { configKey, type ConfigEvent } from '../../api/configs';
import { useApi, type QueryOf } from '../../api/queries';
import { configLink, useParam } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { formatTime } from '../../i18n/format';
import { DataTable, pageSize, type Column } from '../../ui/DataTable';
import { useCursors } from '../../ui/cursors';
import { NamespaceFilter, SearchFilter, TimeFilter, useSearchText, useTime } from '../../ui/filters';
import { Page, Panel } from '../../ui/layout';
import { Loaded } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import { VersionChange } from '../config/History';
import { VersionDialog } from '../config/VersionDialog';
import { authorOf } from '../config/words';
import { explainOutage } from './outage';

/** Who changed which configuration of a namespace, when and why. */
export function ChangesPage() {
  const filter = {
    namespace: useParam('namespace')[0],
    author: useSearchText('author'),
    since: useTime('since'),
    until: useTime('until'),
  };
  return (
    <Page title={t('Changes of configurations')} subtitle={t('As far back as their histories go.')}>
      <Group gap="xs" align="end">
        <SearchFilter name="author" label={t('User')} />
        <TimeFilter name="since" label={t('From')} />
        <TimeFilter name="until" label={t('Until')} />
        <NamespaceFilter />
      </Group>
      <ChangeList filter={filter} />
    </Page>
  );
}

const columns: Column<ConfigEvent>[] = [
  {
    title: 'Data ID',
    cell: (change) => (
      <Group gap="0 8px">
        <Anchor component={Link} href={configLink(change)} fw={500}>
          <UserText text={change.dataId} max={maxName} />
        </Anchor>
        <Hint>
          <UserText text={change.group} max={maxName} />
        </Hint>
      </Group>
    ),
  },
  { title: 'Revision', cell: ({ revision }) => revision },
  { title: 'Change', brief: true, cell: (change) => <VersionChange {...change} /> },
  { title: 'Reason', brief: true, cell: ({ reason }) => reason && <UserText text={reason} max={200} /> },
  { title: 'User', brief: true, cell: (change) => <UserText text={authorOf(change)} /> },
  {
    title: 'Time',
    brief: true,
    cell: ({ time }) => (
      <Box component="time" dateTime={time}>
        {formatTime(time)}
      </Box>
    ),
  },
  {
    title: 'Actions',
    brief: true,
    width: 80,
    cell: (change) => (
      <ChangeButton label={t('Diff')}>
        <VersionDialog name={configKey(change)} version={change} />
      </ChangeButton>
    ),
  },
];

function ChangeList({ filter }: { filter: QueryOf<'/configs/changes'> }) {
  const { cursor, pager } = useCursors(filter);
  const query = explainOutage(useApi('/configs/changes', { ...filter, limit: pageSize, cursor }));
  return (
    <Panel title={t('Changes')}>
      <Loaded query={query}>
        {({ items, next }) => (
          <>
            <DataTable
              rows={items}
              columns={columns}
              rowKey={({ revision }) => String(revision)}
              empty={filter.author || filter.since || filter.until ? 'Nothing matches.' : undefined}
            />
            {pager(next)}
          </>
        )}
      </Loaded>
    </Panel>
  );
}
