import type { ReactElement } from 'react';
import type { Schemas } from '../../api/client';
import { serviceLink } from '../../app/location';
import { formatAddress } from '../../i18n/format';
import { ApplicationAnchor, HostAnchor } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { PlacedService } from '../../ui/registry';
import { Ago, UserText } from '../../ui/text';
import { InstanceState } from '../service/InstanceState';

type Instance = Schemas['Instance'];

const columns: Column<Instance>[] = [
  { title: 'Service', cell: (instance) => <PlacedService of={instance} alwaysPlaced /> },
  { title: 'Instance', brief: true, cell: (instance) => <HostAnchor address={formatAddress(instance)} /> },
  {
    title: 'Application',
    cell: ({ application, namespace }) => <ApplicationAnchor name={application} namespace={namespace} />,
  },
  { title: 'Status', brief: true, cell: (instance) => <InstanceState {...instance} /> },
  { title: 'Version', brief: true, cell: ({ metadata }) => metadata.version && <UserText text={metadata.version} /> },
  { title: 'Registered', cell: ({ registeredAt }) => <Ago time={registeredAt} /> },
];

interface Props {
  instances: Instance[];
  /** The columns that the page's subject makes needless. */
  without?: string[];
  empty?: ReactElement;
}

/** Instances of any services. */
export function InstanceTable({ instances, without = [], empty }: Props) {
  return (
    <DataTable
      rows={instances}
      columns={columns.filter(({ title }) => !without.includes(title))}
      rowKey={(instance) => `${serviceLink(instance)} ${instance.cluster} ${formatAddress(instance)}`}
      addressOf={without.includes('Service') ? formatAddress : undefined}
      empty={empty ?? 'No instances.'}
    />
  );
}
