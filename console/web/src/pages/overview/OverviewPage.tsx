import { Box, Group, SimpleGrid } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { contextPath, prefix } from '../../api/paths';
import { useCaller } from '../../api/session';
import { serviceLink } from '../../app/location';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { Empty, Page, Panel, Stat } from '../../ui/layout';
import { HealthStatus, Place, ServiceAnchor } from '../../ui/registry';
import { Loaded, Notice } from '../../ui/status';
import { Hint } from '../../ui/text';
import { ActivityChart } from './ActivityChart';
import { ClusterPicture } from './ClusterPicture';
import { RecentChanges } from './RecentChanges';

type Cluster = Schemas['Cluster'];

export function OverviewPage() {
  const overview = useApi('/cluster');
  return (
    <Page
      title={t('Overview')}
      subtitle={overview.data?.partial && t('Figures cover the services that your account may read.')}
    >
      <Loaded query={overview}>
        {(cluster) => (
          <>
            <Verdict {...cluster} />
            <Totals {...cluster} />
            <SimpleGrid cols={{ base: 1, lg: 2 }}>
              <ClusterPicture {...cluster} />
              <Panel title={t('Events per minute')}>
                <ActivityChart minutes={cluster.activity} />
              </Panel>
              <WorstServices />
              <RecentChanges />
            </SimpleGrid>
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Verdict({ leader, unreachable, nodes, leases, unhealthyServices }: Cluster) {
  const failing = [...unreachable, ...nodes.filter((node) => !node.ready || node.diverged).map(({ id }) => id)];
  const problems = [
    !leader && t('No leader is known.'),
    failing.length > 0 && t('Nodes that need attention: {ids}.', { ids: failing.join(', ') }),
    leases.storm && t('Many instances fell silent at once. Evictions held back: {n}.', { n: leases.held }),
    unhealthyServices > 0 && t('Services with unhealthy instances: {n}.', { n: unhealthyServices }),
  ].filter(Boolean);
  if (problems.length > 0) return <Notice tone="warn">{problems.join(' ')}</Notice>;
  return <Notice tone="good">{t('All nodes and instances are healthy.')}</Notice>;
}

function Totals({ services, instances, unhealthy, disabled, overrides, leases }: Cluster) {
  return (
    <SimpleGrid cols={{ base: 2, xs: 3, lg: 6 }}>
      <Stat label={t('Services')} value={formatCount(services)} />
      <Stat label={t('Instances')} value={formatCount(instances)} />
      <Stat label={t('Unhealthy')} value={formatCount(unhealthy)} alarm={unhealthy > 0} />
      <Stat label={t('Disabled')} value={formatCount(disabled)} />
      <Stat label={t('Overrides')} value={formatCount(overrides)} />
      <Stat label={t('Leases')} value={leases.leading ? formatCount(leases.total) : '–'} />
    </SimpleGrid>
  );
}

function WorstServices() {
  const services = useApi('/services', { sort: 'unhealthy', limit: 7 });
  return (
    <Panel title={t('Services, unhealthy first')}>
      <Loaded query={services}>
        {({ items }) =>
          items.length === 0 ? (
            <FirstSteps />
          ) : (
            <ul className="rows">
              {items.map((service) => (
                <Group component="li" key={serviceLink(service)} wrap="nowrap">
                  <Box flex={1}>
                    <ServiceAnchor of={service} />
                    <Hint>
                      <Place of={service} />
                    </Hint>
                  </Box>
                  <Hint>{`${service.healthy} / ${service.instances}`}</Hint>
                  <HealthStatus {...service} />
                </Group>
              ))}
            </ul>
          )
        }
      </Loaded>
    </Panel>
  );
}

/** The example registers the node itself as a persistent instance, which passes its probes and needs no beats. */
function FirstSteps() {
  const { auth, user } = useCaller();
  const instance = `serviceName=demo&ip=127.0.0.1&port=${location.port || 8848}&ephemeral=false`;
  const command = `curl ${auth ? `-u ${user} ` : ''}-X POST '${location.origin}${prefix}${contextPath}/v1/ns/instance?${instance}'`;
  return (
    <Empty>
      <p>{t('No services yet. Point a Nacos client at this address, or try:')}</p>
      <code className="user-text">{command}</code>
    </Empty>
  );
}
