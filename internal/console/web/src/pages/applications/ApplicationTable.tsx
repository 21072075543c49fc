import type { ReactElement } from 'react';
import type { Schemas } from '../../api/client';
import { applicationLink } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { term } from '../../i18n';
import { ApplicationAnchor, HostAnchor, Several } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { ProblemStatus } from '../../ui/problems';
import { Status } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import { t } from './words';

type Application = Schemas['Application'];

export const protocolsOf = ({ protocols }: Application) => protocols.map(term).join(', ');

/** An application is not down itself because something that it subscribes to is. */
export function ApplicationStatus({ problem, provides }: Application) {
  const inherited = !provides.some((use) => use.problem === problem);
  if (inherited && problem === 'down') return <Status tone="bad">{t('dependency down')}</Status>;
  if (inherited && problem === 'degraded') return <Status tone="warn">{t('dependency degraded')}</Status>;
  return <ProblemStatus kind={problem} />;
}

/** Applications, those with a problem first. */
export function ApplicationTable({ applications, empty }: { applications: Application[]; empty: ReactElement }) {
  const label = useNamespaceLabel();
  const count = (title: Column<Application>['title'], of: (row: Application) => number): Column<Application> => ({
    title,
    brief: title === 'Instances' && 'titled',
    sortBy: of,
    cell: of,
  });
  const columns: Column<Application>[] = [
    {
      title: 'Application',
      sortBy: ({ name }) => name,
      cell: (row) => (
        <b className="name">
          <ApplicationAnchor {...row} />
        </b>
      ),
    },
    {
      title: 'Status',
      brief: true,
      hidden: !applications.some(({ problem }) => problem),
      cell: (row) => row.problem && <ApplicationStatus {...row} />,
    },
    {
      title: 'Namespace',
      brief: true,
      hidden: new Set(applications.map(({ namespace }) => namespace)).size < 2,
      sortBy: ({ namespace }) => label(namespace),
      cell: ({ namespace }) => <UserText text={label(namespace)} max={24} />,
    },
    count('Instances', ({ instances }) => instances),
    count('Provides', ({ provides }) => provides.length),
    count('Subscribes to', ({ subscribes }) => subscribes.length),
    {
      title: 'Hosts',
      cell: (row) => (
        <Several
          items={row.hosts}
          max={1}
          rest={applicationLink(row)}
          show={(address) => <HostAnchor address={address} />}
        />
      ),
    },
    {
      title: 'SDK',
      sortBy: ({ sdks }) => sdks.join(),
      cell: (row) => (
        <div className="one-line">
          <UserText text={row.sdks.join(', ')} />
          <Hint>{protocolsOf(row)}</Hint>
        </div>
      ),
    },
  ];
  const rows = applications.toSorted((a, b) => Number(!a.problem) - Number(!b.problem));
  return <DataTable rows={rows} columns={columns} rowKey={applicationLink} empty={empty} />;
}
