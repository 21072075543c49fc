import { Group } from '@mantine/core';
import { useMayUseServices } from '../../api/session';
import { useParam } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { HealthFilter, NamespaceFilter, SearchFilter, useHealth, useSearchText } from '../../ui/filters';
import { Page } from '../../ui/layout';
import { NewServiceDialog } from './NewServiceDialog';
import { ServiceTable } from './ServiceTable';

const healthChoices = ['healthy', 'unhealthy', 'empty'] as const;

export function ServicesPage() {
  const [namespace] = useParam('namespace');
  const filter = { namespace, q: useSearchText('q'), health: useHealth(healthChoices) };
  const create = (
    <ChangeButton label={t('New service')}>
      <NewServiceDialog namespace={namespace} />
    </ChangeButton>
  );
  return (
    <Page title={t('Services')} actions={useMayUseServices('w', namespace) && create}>
      <Group gap="xs">
        <SearchFilter name="q" label={t('Name, group, IP:port or key=value')} />
        <NamespaceFilter />
        <HealthFilter choices={healthChoices} />
      </Group>
      <ServiceTable filter={filter} />
    </Page>
  );
}
