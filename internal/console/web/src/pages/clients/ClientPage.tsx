import type { Schemas } from '../../api/client';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { useMayUseConfigs, useMayUseServices } from '../../api/session';
import { useParam } from '../../app/location';
import { hostOf } from '../../ui/addresses';
import { ApplicationAnchor, HostAnchor } from '../../ui/anchors';
import { Empty, Facts, Page, Panel } from '../../ui/layout';
import { Truncation } from '../../ui/ListPanel';
import { Loaded, Notice } from '../../ui/status';
import { Ago, UserText } from '../../ui/text';
import { ListenedAt } from '../configs/Listened';
import { InstanceTable } from '../instances/InstanceTable';
import { Subscriptions } from '../service/consumers';
import { addressOf } from './ClientTable';
import { t } from '../words';

/** One gRPC connection. An account that may not list connections still sees what it may read of it. */
export function ClientPage() {
  const [id] = useParam('id');
  const readsAll = useMayUseServices('r', '*');
  return (
    <Page key={id} title={t('Client')} subtitle={<UserText text={id} />}>
      {!id ? <Empty>{t('Nothing matches.')}</Empty> : readsAll ? <Connection id={id} /> : <Activity id={id} />}
    </Page>
  );
}

function Connection({ id }: { id: string }) {
  const query = useApi('/clients', { client: id });
  const readsConfigs = useMayUseConfigs('r');
  return (
    <Loaded query={query}>
      {({ items: [client] }) => (
        <>
          {client ? (
            <Summary {...client} />
          ) : (
            <Notice tone="warn">{t('This connection has ended. A client that reconnects gets a new id.')}</Notice>
          )}
          <Activity id={id} />
          {client && readsConfigs && <ListenedAt address={hostOf(client.ip || client.address)} app={client.app} />}
        </>
      )}
    </Loaded>
  );
}

function Summary(client: Schemas['Client']) {
  const { application, agent, ip, node, connectedAt, lastActive } = client;
  return (
    <Facts
      facts={[
        [t('Application'), application ? <ApplicationAnchor name={application} /> : t('unnamed')],
        [t('SDK'), <UserText text={agent} />],
        [t('Host'), <HostAnchor address={hostOf(ip || client.address)} />],
        [t('Address'), <UserText text={addressOf(client)} />],
        [t('Node'), <UserText text={node} />],
        [t('Connected'), <Ago time={connectedAt} />],
        [t('Last active'), <Ago time={lastActive} />],
      ]}
    />
  );
}

function Activity({ id }: { id: string }) {
  const instances = useApi('/instances', { client: id, limit: maxRows }, slowPollMs);
  return (
    <>
      <Panel title={t('Instances')}>
        <Loaded query={instances}>
          {(list) => (
            <>
              <InstanceTable instances={list.items} without={['Application']} />
              <Truncation list={list} command="instances -A --client ID" />
            </>
          )}
        </Loaded>
      </Panel>
      <Subscriptions of={{ client: id }} command="subscribers -A --client ID" />
    </>
  );
}
