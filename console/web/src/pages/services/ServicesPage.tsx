import { Group } from '@mantine/core';
import { useParam } from '../../app/location';
import { t } from '../../i18n';
import { HealthFilter, NamespaceFilter, SearchFilter, useHealth, useSearchText } from '../../ui/filters';
import { Page } from '../../ui/layout';
import { ServiceTable } from './ServiceTable';

const healthChoices = ['healthy', 'unhealthy', 'empty'] as const;

export function ServicesPage() {
  const [namespace] = useParam('namespace');
  const filter = { namespace, q: useSearchText('q'), health: useHealth(healthChoices) };
  return (
    <Page title={t('Services')}>
      <Group gap="xs">
        <SearchFilter name="q" label={t('Name, group, IP or key=value')} />
        <NamespaceFilter />
        <HealthFilter choices={healthChoices} />
      </Group>
      <ServiceTable filter={filter} />
    </Page>
  );
}
