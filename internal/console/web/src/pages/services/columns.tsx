import type { ReactNode } from 'react';
import type { Schemas } from '../../api/client';
import type { QueryOf } from '../../api/queries';
import { defaultGroup } from '../../app/location';
import { t, type Message } from '../../i18n';
import { ProblemStatus } from '../../ui/problems';
import { HealthStatus, ServiceAnchor } from '../../ui/registry';
import { Status } from '../../ui/status';
import { Ago, UserText } from '../../ui/text';

export type Sort = NonNullable<QueryOf<'/services'>['sort']>;

/** A service, with the kind of its most severe problem. */
export type Row = Schemas['Service'] & { problem?: string };

export interface ServiceColumn {
  title: Message;
  /** Its track in the grid. */
  width: string;
  cell: (row: Row) => ReactNode;
  /** Its whole text, for a cell that may be cut. */
  text?: (row: Row) => string;
  sort?: Sort;
  /** The column is hidden until a row has something to say in it. */
  tells?: (row: Row) => boolean;
  /** Shown on a phone too. */
  brief?: true | 'titled';
}

function textColumn(title: Message, width: string, text: (row: Row) => string, usual = ''): ServiceColumn {
  return { title, width, text, cell: (row) => <UserText text={text(row)} />, tells: (row) => text(row) !== usual };
}

export const serviceColumns: ServiceColumn[] = [
  {
    title: 'Service',
    width: 'minmax(0, 1fr)',
    sort: 'name',
    brief: true,
    text: ({ service }) => service,
    cell: (row) => <ServiceAnchor of={row} />,
  },
  { ...textColumn('Group', '12%', ({ group }) => group, defaultGroup), brief: true },
  {
    ...textColumn('Source', '12%', ({ borrowed }) => (borrowed ? t('from {from}', { from: borrowed.from }) : '')),
    brief: true,
  },
  textColumn('Versions', '9%', ({ detail }) => detail?.versions.join(', ') ?? ''),
  textColumn('Zones', '14%', ({ detail }) => detail?.zones.join(', ') ?? ''),
  {
    title: 'Dependents',
    width: '100px',
    sort: 'dependents',
    brief: 'titled',
    cell: ({ detail }) => detail?.dependents,
  },
  { title: 'Last change', width: '104px', sort: 'changed', cell: ({ changedAt }) => <Ago time={changedAt} /> },
  {
    title: 'Healthy',
    width: '76px',
    sort: 'instances',
    brief: true,
    cell: ({ healthy, instances, borrowed }) =>
      borrowed ? t('{n} available', { n: borrowed.serving }) : `${healthy} / ${instances}`,
  },
  {
    title: 'Status',
    width: '120px',
    sort: 'unhealthy',
    brief: true,
    cell: (row) =>
      row.problem ? (
        <ProblemStatus kind={row.problem} />
      ) : row.borrowed ? (
        <Status tone={row.instances > 0 ? 'warn' : 'good'}>{t('falls back')}</Status>
      ) : (
        <HealthStatus {...row} />
      ),
  },
];

export const sorts: Record<Sort, Message> = {
  name: 'By name',
  dependents: 'Most dependents first',
  changed: 'Last changed first',
  instances: 'Most instances first',
  unhealthy: 'Unhealthy first',
};
