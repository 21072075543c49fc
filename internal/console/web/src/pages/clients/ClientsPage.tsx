import { Group } from '@mantine/core';
import { Redirect } from 'wouter';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { useLink, useParam } from '../../app/location';
import { formatCount } from '../../i18n/format';
import { SearchFilter, useSearchText } from '../../ui/filters';
import { Empty, Page, Panel } from '../../ui/layout';
import { Truncation } from '../../ui/ListPanel';
import { NoRows } from '../../ui/NoRows';
import { Loaded } from '../../ui/status';
import { Suggestion } from '../../ui/Suggestion';
import { Hint } from '../../ui/text';
import { ClientTable } from './ClientTable';
import { t } from '../words';

export function ClientsPage() {
  const [ip] = useParam('ip');
  const link = useLink();
  return ip ? <Redirect to={link('/clients', { q: ip })} replace /> : <Clients />;
}

function Clients() {
  const filter = { q: useSearchText('q') };
  const clients = useApi('/clients', { ...filter, limit: maxRows });
  return (
    <Page title={t('Clients')} subtitle={t('gRPC connections to all nodes.')}>
      <Group>
        <SearchFilter name="q" label={t('Application, SDK, IP or IP:port')} />
      </Group>
      <Panel
        title={t('Connections')}
        actions={clients.data && <Hint>{t('Total: {n}', { n: formatCount(clients.data.total) })}</Hint>}
      >
        <Loaded query={clients}>
          {(list) => (
            <>
              <ClientTable
                clients={list.items}
                empty={
                  <NoRows filtered={filter.q}>
                    {t(
                      'No connections. Nacos 1.x clients use HTTP and appear with their services. Later SDKs must reach the gRPC port, 1000 above the HTTP port.',
                    )}
                  </NoRows>
                }
              />
              <Truncation list={list} command="clients" />
              {list.total === 0 && filter.q && <NearestApplication q={filter.q} />}
            </>
          )}
        </Loaded>
      </Panel>
    </Page>
  );
}

function NearestApplication({ q }: { q: string }) {
  const found = useApi('/applications', { q, limit: 1 }, slowPollMs).data;
  return (
    found?.suggestion && (
      <Empty>
        <Suggestion name={found.suggestion} />
      </Empty>
    )
  );
}
