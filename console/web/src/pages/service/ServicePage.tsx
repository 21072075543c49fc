import { Button, SimpleGrid } from '@mantine/core';
import { Link, useLocation } from 'wouter';
import { api, withQuery } from '../../api/client';
import { useApi } from '../../api/queries';
import { link, serviceLink, useServiceKey, type ServiceKey } from '../../app/location';
import { ChangeButton, ConfirmButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { Page, Panel } from '../../ui/layout';
import { MetadataChips } from '../../ui/Metadata';
import { Place, Timeline } from '../../ui/registry';
import { Loaded } from '../../ui/status';
import { Subscribers } from './consumers';
import { Instances } from './Instances';
import { ServiceDialog } from './settings';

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
      {query.data?.writable && <DeleteButton name={name} />}
    </>
  );
  return (
    <Page title={name.service} subtitle={<Place of={name} />} actions={actions}>
      <Loaded query={query}>
        {(service) => (
          <>
            <MetadataChips metadata={service.metadata} />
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

function DeleteButton({ name }: { name: ServiceKey }) {
  const [, navigate] = useLocation();
  const remove = async (reason: string) => {
    await api.DELETE('/service', withQuery({ ...name, reason }));
    navigate(link('/services', { namespace: name.namespace }));
  };
  return (
    <ConfirmButton
      action={t('Delete')}
      subject={name.service}
      effect={t('Only a service without instances can be deleted. Its settings are lost.')}
      danger
      apply={remove}
    />
  );
}
