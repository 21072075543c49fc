import { SimpleGrid } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { slowPollMs, useApi } from '../../api/queries';
import { useMayUseConfigs, useMayUseServices } from '../../api/session';
import { useLink } from '../../app/location';
import { useNamespaces } from '../../app/namespaces';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { Stat } from '../../ui/layout';

const figure = (n?: number) => (n === undefined ? '–' : formatCount(n));

/** The totals of all namespaces. Each leads to its list. */
export function Tiles({ services, instances, unhealthy, disabled, overrides, nodes }: Schemas['Cluster']) {
  const link = useLink();
  const configs = useNamespaces()?.reduce((sum, one) => sum + one.configs, 0);
  const applications = useApi('/applications', { limit: 1 }, slowPollMs).data;
  const rules = useApi('/standing-drains', { limit: 1 }).data;
  const clients = nodes.reduce((sum, { grpc }) => sum + (grpc?.connections ?? 0), 0);
  return (
    <SimpleGrid cols={{ base: 2, xs: 4, lg: 8 }} spacing="xs">
      <Stat label={t('Services')} value={figure(services)} href={link('/services', {})} />
      <Stat label={t('Applications')} value={figure(applications?.total)} href={link('/applications', {})} />
      <Stat label={t('Instances')} value={figure(instances)} href={link('/instances', {})} />
      <Stat
        label={t('Unhealthy')}
        value={figure(unhealthy)}
        alarm={unhealthy > 0}
        href={link('/instances', { health: 'unhealthy' })}
      />
      <Stat label={t('Disabled')} value={figure(disabled)} href={link('/instances', { health: 'disabled' })} />
      <Stat label={t('Overrides')} value={figure(rules && overrides + rules.total)} href={link('/overrides', {})} />
      {useMayUseConfigs('r') && (
        <Stat label={t('Configurations')} value={figure(configs)} href={link('/configs', {})} />
      )}
      {useMayUseServices('r', '*') && <Stat label={t('Clients')} value={figure(clients)} href={link('/clients', {})} />}
    </SimpleGrid>
  );
}
