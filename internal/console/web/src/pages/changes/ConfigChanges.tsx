import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import { configKey, type ConfigEvent } from '../../api/configs';
import { useApi, type QueryOf } from '../../api/queries';
import { configLink, useParam, writeLink } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { andMore, formatCount, formatTime } from '../../i18n/format';
import { DataTable, pageSize, type Column } from '../../ui/DataTable';
import { useCursors } from '../../ui/cursors';
import { SearchFilter, TimeFilter, useSearchText, useTime } from '../../ui/filters';
import { Panel } from '../../ui/layout';
import { NoRows } from '../../ui/NoRows';
import { Place } from '../../ui/registry';
import { Loaded } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import { VersionChange } from '../config/History';
import { VersionDialog } from '../config/VersionDialog';
import { authorOf } from '../config/words';
import { explainOutage } from '../configs/outage';
import { justAfter, OneWrite } from './OneWrite';
import { t } from '../words';

/** The timeline narrowed to configurations. Their histories also give diffs, and a search by user and time. */
export function ConfigChanges({ namespace, since }: { namespace: string; since: string }) {
  const [, setWrite] = useParam('write');
  const written = useTime('write');
  const author = useSearchText('author');
  const from = useTime('since');
  const until = useTime('until');
  if (written)
    return (
      <>
        <OneWrite time={written} onLeave={() => setWrite('')} />
        <ChangeTable filter={{ namespace, since: written, until: justAfter(written) }} filtered />
      </>
    );
  return (
    <>
      <Group gap="xs" align="end">
        <SearchFilter name="author" label={t('User')} />
        <TimeFilter name="since" label={t('From')} />
        <TimeFilter name="until" label={t('Until')} />
      </Group>
      <ChangeTable
        filter={{ namespace, author, since: from || since, until, fold: true }}
        filtered={Boolean(author || from || until)}
      />
    </>
  );
}

const columns: Column<ConfigEvent>[] = [
  {
    title: 'Data ID',
    cell: (change) => (
      <Group gap="0 8px">
        <Anchor component={Link} href={change.folded ? writeLink(change) : configLink(change)} fw={500}>
          <UserText text={change.dataId} max={maxName} />
          {change.folded && ` ${andMore(change.folded)}`}
        </Anchor>
        <Hint>
          <Place of={change.folded ? { ...change, group: '' } : change} />
          {!change.folded && change.appName && <UserText text={` · ${change.appName}`} />}
        </Hint>
      </Group>
    ),
  },
  { title: 'Revision', cell: ({ revision }) => revision },
  {
    title: 'Change',
    brief: true,
    cell: (change) =>
      change.folded ? t('{n} changes in one write', { n: formatCount(change.folded) }) : <VersionChange {...change} />,
  },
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
    cell: (change) =>
      !change.folded && (
        <ChangeButton label={t('Diff')}>
          <VersionDialog name={configKey(change)} version={change} />
        </ChangeButton>
      ),
  },
];

function ChangeTable({ filter, filtered }: { filter: QueryOf<'/configs/changes'>; filtered: boolean }) {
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
              empty={
                <NoRows filtered={filtered}>
                  {t('No changes in this period. Choose a longer one, or publish a configuration.')}
                </NoRows>
              }
            />
            {pager(next)}
          </>
        )}
      </Loaded>
    </Panel>
  );
}
