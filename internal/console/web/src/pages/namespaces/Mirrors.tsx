import { Anchor } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { link } from '../../app/location';
import { t } from '../../i18n';
import { formatCount, formatTime } from '../../i18n/format';
import { sentence } from '../../i18n/sentences';
import { DataTable, type Column } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { mirrorTone } from '../../ui/mirrors';
import { Status } from '../../ui/status';
import { Ago, UserText } from '../../ui/text';

const columns: Column<Schemas['Mirror']>[] = [
  {
    title: 'Namespace',
    width: 110,
    cell: ({ namespace }) => (
      <Anchor component={Link} href={link('/services', { namespace })}>
        <UserText text={namespace} />
      </Anchor>
    ),
  },
  { title: 'Link', width: 110, cell: (mirror) => <UserText text={mirror.link} /> },
  { title: 'Source', width: 110, cell: ({ source }) => <UserText text={source} /> },
  { title: 'Status', width: 110, cell: (mirror) => <Status tone={mirrorTone(mirror)}>{t(mirror.state)}</Status> },
  { title: 'Last contact', width: 110, cell: ({ contact }) => <Ago time={contact} /> },
  { title: 'Kept until', width: 110, cell: ({ keptUntil }) => (keptUntil ? formatTime(keptUntil) : '–') },
  { title: 'Instances', width: 90, cell: ({ instances }) => formatCount(instances) },
  { title: 'Cause', cell: ({ problem = '–' }) => <UserText text={sentence(problem)} max={600} /> },
];

export function Mirrors() {
  const mirrors = useApi('/links').data?.mirrors ?? [];
  return (
    mirrors.length > 0 && (
      <Panel title={t('Mirrors')}>
        <DataTable rows={mirrors} columns={columns} rowKey={({ namespace }) => namespace} />
      </Panel>
    )
  );
}
