import { api, bodyOf, withQuery, type Schemas } from '../api/client';
import { useSnapshot } from '../api/configs';
import { maxRows, requestDeadline, slowPollMs, useApi } from '../api/queries';
import { useMayUseConfigs, useReadsAllServices } from '../api/session';
import { serviceKey, serviceLink, serviceTabLink, useParam } from '../app/location';
import { StopWarnings } from '../change/stops';
import { formatCount } from '../i18n/format';
import { ApplicationAnchor, Several } from '../ui/anchors';
import { DataTable, type Column } from '../ui/DataTable';
import { Empty, Page, Panel } from '../ui/layout';
import { ListPanel, Truncation } from '../ui/ListPanel';
import { Place, PlacedService, ServiceAnchor } from '../ui/registry';
import { ErrorNotice, Loaded, Notice, Status } from '../ui/status';
import { ClientTable } from './clients/ClientTable';
import { ListenedAt } from './configs/Listened';
import { HostDrains } from './instances/HostDrains';
import { HostProgress, useHost, type HostState } from './instances/HostProgress';
import { InstanceTable } from './instances/InstanceTable';
import { overrideColumns } from './instances/OverrideList';
import { Switches } from './service/borrowed';
import { Incomplete, Subscriptions } from './service/consumers';
import { emptiedBy } from './service/plans';
import { t } from './applications/words';

type ServicePlan = Schemas['ServicePlan'];

/** What runs at an address in all namespaces, and what would remain without it. */
export function HostPage() {
  const [ip] = useParam('ip');
  const readsAll = useReadsAllServices();
  const readsConfigs = useMayUseConfigs('r');
  return (
    <Page
      key={ip}
      title={ip || t('Host')}
      subtitle={`${t('Host')} · ${t(readsAll ? 'All namespaces' : 'Figures cover the services that your account may read.')}`}
      actions={ip && <HostDrains ip={ip} />}
    >
      {ip ? (
        <>
          <Provided ip={ip} />
          <Subscriptions of={{ ip }} command="subscribers -A --ip IP" />
          {readsAll && <Connections ip={ip} />}
          {readsConfigs && <ListenedAt address={ip} />}
        </>
      ) : (
        <Empty>{t('Nothing matches.')}</Empty>
      )}
    </Page>
  );
}

/** What the host provides, and how far its drain has come. */
function Provided({ ip }: { ip: string }) {
  const host = useHost(ip);
  return (
    <>
      <HostProgress {...host} />
      {host.out && host.out !== 'wholly' && <AfterDrain ip={ip} drained={host.out === 'partly'} />}
      <Instances query={host.instances} />
      {Boolean(host.overrides.data?.total) && (
        <ListPanel
          title={t('Overrides')}
          query={host.overrides}
          columns={overrideColumns}
          rowKey={JSON.stringify}
          command="overrides -A"
        />
      )}
    </>
  );
}

/** Once a part is drained, green would read as "nobody calls it". */
function Verdict({ plan, drained }: { plan: Schemas['DrainPlan']; drained: boolean }) {
  const emptied = emptiedBy(plan);
  const readsAll = useReadsAllServices();
  if (plan.switchesTotal && emptied.length === 0 && readsAll) return null;
  if (!readsAll && emptied.length === 0)
    return (
      <Notice tone="plain">
        {t('No service that you may read loses its last available instance. Others may run on this host.')}
      </Notice>
    );
  if (plan.services.length === 0)
    return <Notice tone="plain">{t('No instance is registered at this address.')}</Notice>;
  if (emptied.length === 0)
    return (
      <Notice tone={drained ? 'plain' : 'good'}>
        {t('No service loses its last available instance without this host.')}
      </Notice>
    );
  return (
    <Notice tone="bad">
      {t('Without this host, these services have no available instance:')}{' '}
      <Several
        items={emptied}
        max={10}
        show={(service) => (
          <>
            <ServiceAnchor of={service} /> (<Place of={service} />)
          </>
        )}
      />
    </Notice>
  );
}

/** The verdict names the outages already. */
function besidesOutages({ stops = [], strictStops = [] }: Schemas['DrainPlan']) {
  return [...stops, ...strictStops].filter(({ name }) => name !== 'outage');
}

/** The applications that subscribe to a service. They are read again only when the number of its consumers changes. */
function Consumers({ plan }: { plan: ServicePlan }) {
  const query = { ...serviceKey(plan), limit: maxRows };
  const read = () => bodyOf(api.GET('/subscribers', { ...withQuery(query), signal: requestDeadline() }));
  const { data } = useSnapshot(['consumers', query, plan.consumers], read, { keep: true });
  const names = [...new Set(data?.items.map(({ application }) => application))].sort();
  return (
    <>
      <Several
        items={names}
        max={5}
        rest={serviceTabLink(plan, 'consumers')}
        show={(name) => <ApplicationAnchor name={name} namespace={plan.namespace} />}
      />
      {data?.next && ` ${t('and more')}`}
    </>
  );
}

const columns: Column<ServicePlan>[] = [
  { title: 'Service', sortBy: ({ service }) => service, cell: (plan) => <PlacedService of={plan} alwaysPlaced /> },
  {
    title: 'Available instances',
    brief: true,
    sortBy: ({ remaining }) => remaining,
    cell: ({ serving, remaining, fallsBackTo }) => (
      <Status
        tone={remaining > 0 ? 'good' : fallsBackTo ? 'warn' : serving > 0 ? 'bad' : 'plain'}
      >{`${formatCount(serving)} → ${formatCount(remaining)}`}</Status>
    ),
  },
  {
    title: 'Subscribers',
    brief: 'titled',
    sortBy: ({ consumers }) => consumers,
    cell: ({ consumers }) => formatCount(consumers),
  },
  { title: 'Applications', brief: true, cell: (plan) => plan.consumers > 0 && <Consumers plan={plan} /> },
];

function AfterDrain({ ip, drained }: { ip: string; drained: boolean }) {
  const query = useApi('/drain/plan', { ip }, slowPollMs);
  return (
    <Loaded query={query}>
      {(plan) => (
        <>
          {query.error ? <ErrorNotice error={query.error} /> : <Verdict plan={plan} drained={drained} />}
          <Switches plan={plan} />
          <StopWarnings stops={besidesOutages(plan)} />
          <Incomplete reasons={plan.incomplete} />
          {plan.services.length > 0 && (
            <Panel title={t('After a drain of this host')}>
              <DataTable
                rows={plan.services.toSorted((a, b) => a.remaining - b.remaining)}
                columns={columns}
                rowKey={serviceLink}
              />
            </Panel>
          )}
        </>
      )}
    </Loaded>
  );
}

function Instances({ query }: { query: HostState['instances'] }) {
  return (
    <Panel title={t('Instances')}>
      <Loaded query={query}>
        {(list) => (
          <>
            <InstanceTable instances={list.items} />
            <Truncation list={list} command="instances -A --ip IP" />
          </>
        )}
      </Loaded>
    </Panel>
  );
}

function Connections({ ip }: { ip: string }) {
  const query = useApi('/clients', { ip, limit: maxRows }, slowPollMs);
  return (
    <Panel title={t('Connections')}>
      <Loaded query={query}>
        {(list) => (
          <>
            <ClientTable clients={list.items} empty="No gRPC connections." />
            <Truncation list={list} command="clients --ip IP" />
          </>
        )}
      </Loaded>
    </Panel>
  );
}
