import type { ReactElement } from 'react';
import type { Schemas } from '../../api/client';
import { t, type Message } from '../../i18n';
import { ApplicationAnchor, ClientAnchor } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { Ago, UserText } from '../../ui/text';

type Client = Schemas['Client'];

export const addressOf = ({ address, tls }: Client) => (tls ? `${address} (TLS)` : address);

const columns: Column<Client>[] = [
  {
    title: 'Application',
    sortBy: ({ application = '' }) => application,
    cell: ({ application }) =>
      application ? (
        <b className="name">
          <ApplicationAnchor name={application} />
        </b>
      ) : (
        t('unnamed')
      ),
  },
  { title: 'Client', brief: true, cell: (client) => <ClientAnchor id={client.id} text={addressOf(client)} /> },
  { title: 'SDK', brief: true, sortBy: ({ agent = '' }) => agent, cell: ({ agent }) => <UserText text={agent} /> },
  { title: 'Node', sortBy: ({ node }) => node, cell: ({ node }) => <UserText text={node} /> },
  {
    title: 'Connected',
    sortBy: ({ connectedAt }) => Date.parse(connectedAt),
    cell: ({ connectedAt }) => <Ago time={connectedAt} />,
  },
  { title: 'Last active', cell: ({ lastActive }) => <Ago time={lastActive} /> },
  { title: 'Instances', sortBy: ({ instances }) => instances, cell: ({ instances }) => instances },
  { title: 'Subscriptions', sortBy: ({ subscriptions }) => subscriptions, cell: ({ subscriptions }) => subscriptions },
];

/** gRPC connections. unnamed leaves out their application. */
export function ClientTable({
  clients,
  unnamed,
  empty = 'Nothing matches.',
}: {
  clients: Client[];
  unnamed?: boolean;
  empty?: Message | ReactElement;
}) {
  return (
    <DataTable
      rows={clients}
      columns={unnamed ? columns.slice(1) : columns}
      addressOf={({ address }) => address}
      rowKey={({ node, id }) => node + id}
      empty={empty}
    />
  );
}
