import { Button, SimpleGrid } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { link, serviceLink, useServiceKey, type ServiceKey } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import type { Column } from '../../ui/DataTable';
import { Page, Panel, Stat } from '../../ui/layout';
import { ListPanel } from '../../ui/ListPanel';
import { Timeline } from '../../ui/registry';
import { Loaded } from '../../ui/status';
import { Captioned, MetadataChips, UserText } from '../../ui/text';
import { Instances } from './Instances';
import { ServiceDialog } from './settings';

type Service = Schemas['Service'];

export function ServicePage() {
  const key = useServiceKey();
  return <ServiceView key={serviceLink(key)} name={key} />;
}

function ServiceView({ name }: { name: ServiceKey }) {
  const query = useApi('/service', name);
  const events = useApi('/events', { ...name, limit: 32 });
  const actions = (
    <>
      <Button component={Link} href={link('/explain', { ...name })} size="xs" variant="default">
        {t('Missing an instance?')}
      </Button>
      {query.data?.writable && (
        <ChangeButton label={t('Edit service')}>
          <ServiceDialog service={query.data} />
        </ChangeButton>
      )}
    </>
  );
  return (
    <Page title={name.service} subtitle={<UserText text={`${name.namespace} / ${name.group}`} />} actions={actions}>
      <Loaded query={query}>
        {(service) => (
          <>
            <Summary {...service} />
            <Instances service={service} />
          </>
        )}
      </Loaded>
      <SimpleGrid cols={{ base: 1, lg: 2 }} style={{ alignItems: 'start' }}>
        <Panel title={t('Timeline')}>
          <Loaded query={events}>{({ items }) => <Timeline events={items} />}</Loaded>
        </Panel>
        <Subscribers name={name} />
      </SimpleGrid>
    </Page>
  );
}

function Summary({ instances, unhealthy, disabled, protectThreshold = 0, metadata }: Service) {
  return (
    <>
      <MetadataChips metadata={metadata} />
      <SimpleGrid cols={{ base: 2, sm: 4 }}>
        <Stat label={t('Instances')} value={formatCount(instances)} />
        <Stat label={t('Unhealthy')} value={formatCount(unhealthy)} alarm={unhealthy > 0} />
        <Stat label={t('Disabled')} value={formatCount(disabled)} />
        <Stat label={t('Protect threshold')} value={formatCount(protectThreshold)} />
      </SimpleGrid>
    </>
  );
}

const subscriberColumns: Column<Schemas['Subscriber']>[] = [
  { title: 'Address', cell: ({ address }) => <UserText text={address} /> },
  { title: 'Protocol', cell: ({ protocol }) => protocol },
  { title: 'Client', cell: ({ app, agent }) => <Captioned text={agent} caption={app} /> },
];

function Subscribers({ name }: { name: ServiceKey }) {
  const query = useApi('/subscribers', { ...name, limit: maxRows });
  return (
    <ListPanel
      title={t('Subscribers')}
      query={query}
      columns={subscriberColumns}
      rowKey={JSON.stringify}
      empty="No client subscribes to this service."
    />
  );
}
