import { Anchor, SimpleGrid } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { useMayUseServices } from '../../api/session';
import { configLink, useParam } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { formatCount } from '../../i18n/format';
import { HostAnchor, Several } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { Facts, Page, Panel } from '../../ui/layout';
import { Truncation } from '../../ui/ListPanel';
import { Doubts } from '../../ui/problems';
import { Place } from '../../ui/registry';
import { Loaded } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import { ClientTable } from '../clients/ClientTable';
import { InstanceTable } from '../instances/InstanceTable';
import { ApplicationStatus, protocolsOf } from './ApplicationTable';
import { UseTable } from './uses';
import { t } from './words';

type Application = Schemas['ApplicationDetail'];

const sources = {
  client: 'Its clients report this name.',
  registration: 'Named after what it registers.',
  address: 'Its clients report no name and register nothing, so it is named after their address.',
} as const;

const configColumns: Column<Schemas['ConfigKey']>[] = [
  {
    title: 'Data ID',
    cell: (config) => (
      <Anchor component={Link} href={configLink(config)} fw={500}>
        <UserText text={config.dataId} max={maxName} />
      </Anchor>
    ),
  },
  { title: 'Namespace', brief: true, cell: (config) => <Place of={config} /> },
];

const missingColumn = ({ missing = [] }: Application): Column<Schemas['ConfigKey']> => ({
  title: 'Status',
  brief: true,
  cell: (config) => missing.some((key) => configLink(key) === configLink(config)) && t('does not exist'),
});

export function ApplicationPage() {
  const key = { namespace: useParam('namespace')[0], name: useParam('name')[0] };
  return <ApplicationView key={JSON.stringify(key)} {...key} />;
}

function ApplicationView({ namespace, name }: { namespace: string; name: string }) {
  const query = useApi('/application', { namespace, name }, slowPollMs);
  const readsAll = useMayUseServices('r', '*');
  return (
    <Page
      title={name}
      subtitle={<UserText text={`${t('Application')} · ${useNamespaceLabel()(namespace)}`} max={maxName} />}
      actions={query.data && <ApplicationStatus {...query.data} />}
    >
      <Loaded query={query}>
        {(application) => (
          <>
            <Doubts {...application} />
            <Summary {...application} />
            <SimpleGrid cols={{ base: 1, lg: 2 }} style={{ alignItems: 'start' }}>
              <Panel title={t('Provides')}>
                <UseTable uses={application.provides} counted="Instances" empty="It registers no instance." />
              </Panel>
              <Panel title={t('Subscribes to')} note={t('Subscriptions and recent reads, not calls.')}>
                <UseTable uses={application.subscribes} counted="Clients" empty="It subscribes to nothing." />
              </Panel>
            </SimpleGrid>
            {application.instances > 0 && <Instances {...application} />}
            {readsAll && application.connections.length > 0 && <Connections {...application} />}
            <Panel
              title={t('Listens to')}
              note={
                application.hosts.length > sampledHosts &&
                t("As seen on its first {n} hosts. Each host's page has its own.", { n: sampledHosts })
              }
            >
              <DataTable
                rows={application.listens}
                columns={[...configColumns, missingColumn(application)]}
                rowKey={configLink}
                empty="It listens to no configuration."
              />
            </Panel>
          </>
        )}
      </Loaded>
    </Page>
  );
}

/** At how many hosts the server looks for an application's configurations. */
const sampledHosts = 3;

function Summary(application: Application) {
  const { instances, clients, sdks, hosts, namedBy } = application;
  return (
    <Facts
      facts={[
        [t('Instances'), formatCount(instances)],
        [t('Clients'), formatCount(clients)],
        [t('SDK'), <UserText text={sdks.join(', ')} max={maxName} />],
        [t('Protocol'), protocolsOf(application)],
        [t('Hosts'), <Several items={hosts} show={(address) => <HostAnchor address={address} />} />],
        [t('Name'), t(sources[namedBy])],
      ]}
    />
  );
}

/** The API lists instances by service, so these are those of the service that has most of them. */
function Instances({ name, provides }: Application) {
  const { namespace, group, service } = provides.reduce((most, use) => (use.count > most.count ? use : most));
  const query = useApi('/instances', { namespace, group, service, limit: maxRows }, slowPollMs);
  const note = provides.length > 1 && (
    <Hint>
      <UserText text={t('Those of {service}. The other services have theirs on their pages.', { service })} max={600} />
    </Hint>
  );
  return (
    <Panel title={t('Instances')} note={note}>
      <Loaded query={query}>
        {(list) => (
          <>
            <InstanceTable
              instances={list.items.filter(({ application }) => application === name)}
              without={['Application', 'Service']}
            />
            <Truncation list={list} command="instances SERVICE" />
          </>
        )}
      </Loaded>
    </Panel>
  );
}

function Connections({ name, connections }: Application) {
  const query = useApi('/clients', { app: name, limit: maxRows }, slowPollMs);
  const own = new Set(connections); // another namespace may have an application of this name
  return (
    <Panel title={t('Connections')}>
      <Loaded query={query}>
        {(list) => (
          <>
            <ClientTable clients={list.items.filter(({ id }) => own.has(id))} unnamed />
            <Truncation list={list} command="clients --app NAME" />
          </>
        )}
      </Loaded>
    </Panel>
  );
}
