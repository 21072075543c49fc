import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import { configKey, type ConfigEvent } from '../../api/configs';
import { useApi, type QueryOf } from '../../api/queries';
import { configLink } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { formatTime } from '../../i18n/format';
import { DataTable, pageSize, type Column } from '../../ui/DataTable';
import { useCursors } from '../../ui/cursors';
import { SearchFilter, TimeFilter, useSearchText, useTime } from '../../ui/filters';
import { Panel } from '../../ui/layout';
import { Place } from '../../ui/registry';
import { Loaded } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import { VersionChange } from '../config/History';
import { VersionDialog } from '../config/VersionDialog';
import { authorOf } from '../config/words';
import { explainOutage } from '../configs/outage';

/** The timeline narrowed to configurations. Their histories also give diffs, and a search by user and time. */
export function ConfigChanges({ namespace, since }: { namespace: string; since: string }) {
  const filter = {
    namespace,
    author: useSearchText('author'),
    since: useTime('since') || since,
    until: useTime('until'),
  };
  return (
    <>
      <Group gap="xs" align="end">
        <SearchFilter name="author" label={t('User')} />
        <TimeFilter name="since" label={t('From')} />
        <TimeFilter name="until" label={t('Until')} />
      </Group>
      <ChangeTable filter={filter} />
    </>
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
          <Place of={change} />
          {change.appName && <UserText text={` · ${change.appName}`} />}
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

function ChangeTable({ filter }: { filter: QueryOf<'/configs/changes'> }) {
  const { cursor, pager } = useCursors(filter);
  const query = explainOutage(useApi('/configs/changes', { ...filter, limit: pageSize, cursor }));
  return (
    <Panel title={t('Changes of configurations')} note={t('As far back as their histories go.')}>
      <Loaded query={query}>
        {({ items, next }) => (
          <>
            <DataTable
              rows={items}
              columns={columns}
              rowKey={({ revision }) => String(revision)}
              empty="Nothing matches."
            />
            {pager(next)}
          </>
        )}
      </Loaded>
    </Panel>
  );
}
