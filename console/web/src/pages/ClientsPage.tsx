import { Group, SimpleGrid } from '@mantine/core';
import type { Schemas } from '../api/client';
import { maxRows, useApi } from '../api/queries';
import { t } from '../i18n';
import { formatCount } from '../i18n/format';
import type { Column } from '../ui/DataTable';
import { SearchFilter, useSearchText } from '../ui/filters';
import { Page, Stat } from '../ui/layout';
import { ListPanel } from '../ui/ListPanel';
import { Ago, Captioned, UserText } from '../ui/text';

const columns: Column<Schemas['Client']>[] = [
  {
    title: 'Address',
    cell: ({ address, id, tls }) => <Captioned text={tls ? `${address} (TLS)` : address} caption={id} />,
  },
  { title: 'Client', cell: ({ app, agent }) => <Captioned text={agent} caption={app} /> },
  { title: 'Node', cell: ({ node }) => <UserText text={node} /> },
  { title: 'Connected', cell: ({ connectedAt }) => <Ago time={connectedAt} /> },
  { title: 'Last active', cell: ({ lastActive }) => <Ago time={lastActive} /> },
  { title: 'Instances', cell: ({ instances }) => instances },
  { title: 'Subscriptions', cell: ({ subscriptions }) => subscriptions },
];

export function ClientsPage() {
  const clients = useApi('/clients', { ip: useSearchText('ip'), limit: maxRows });
  const sessions = useApi('/status').data?.sessions;
  return (
    <Page
      title={t('Clients')}
      subtitle={t('gRPC connections to all nodes. One that publishes instances has a session.')}
    >
      <SimpleGrid cols={2}>
        <Stat label={t('Connections')} value={clients.data ? formatCount(clients.data.total) : '–'} />
        <Stat label={t('Sessions')} value={sessions ? formatCount(sessions.total) : '–'} />
      </SimpleGrid>
      <Group>
        <SearchFilter name="ip" label={t('IP or IP:port')} />
      </Group>
      <ListPanel
        title={t('Connections')}
        query={clients}
        columns={columns}
        addressOf={({ address }) => address}
        rowKey={({ node, id }) => node + id}
        empty="No connections. Nacos 1.x clients use HTTP and appear with their services."
      />
    </Page>
  );
}
