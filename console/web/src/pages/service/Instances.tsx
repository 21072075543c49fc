import { Anchor, Box, Group, Progress, Stack } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { link, serviceKey } from '../../app/location';
import { ChangeButton } from '../../change/ChangeButton';
import { t } from '../../i18n';
import { formatAddress, formatDuration, formatTime, parseDuration } from '../../i18n/format';
import { DataTable, type Column } from '../../ui/DataTable';
import { HealthFilter, SearchFilter, useHealth, useSearchText } from '../../ui/filters';
import { Panel } from '../../ui/layout';
import { Truncation } from '../../ui/ListPanel';
import { Loaded, Status } from '../../ui/status';
import { Ago, Hint, MetadataChips, UserText } from '../../ui/text';
import { instanceKey } from './override';
import { OverrideButtons } from './OverrideButtons';
import { CheckerDialog } from './settings';

type Service = Schemas['Service'];
type Instance = Schemas['Instance'];

const healthChoices = ['healthy', 'unhealthy', 'disabled'] as const;

/** The instances of a service, one table for each cluster. */
export function Instances({ service }: { service: Service }) {
  const text = useSearchText('q');
  const search = text.includes('=') ? { metadata: [text] } : { ip: text };
  const query = useApi('/instances', {
    ...serviceKey(service),
    ...search,
    health: useHealth(healthChoices),
    limit: maxRows,
  });
  return (
    <>
      <Group gap="xs">
        <SearchFilter name="q" label={t('Exact IP or key=value')} />
        <HealthFilter choices={healthChoices} />
      </Group>
      <Loaded query={query}>
        {(list) => (
          <>
            {service.clusters.map((cluster) => (
              <ClusterPanel
                key={cluster.name}
                service={service}
                cluster={cluster}
                rows={list.items.filter((instance) => instance.cluster === cluster.name)}
              />
            ))}
            <Truncation list={list} />
          </>
        )}
      </Loaded>
    </>
  );
}

function ClusterPanel({
  service,
  cluster,
  rows,
}: {
  service: Service;
  cluster: Schemas['ServiceCluster'];
  rows: Instance[];
}) {
  const checker = t('Checker: {type}', { type: cluster.checker.type });
  const columns: Column<Instance>[] = [
    { title: 'Instance', cell: (instance) => <Address {...instance} /> },
    { title: 'Status', width: 210, cell: (instance) => <InstanceState {...instance} /> },
    { title: 'Last beat', width: 180, cell: (instance) => <LeaseBar {...instance} /> },
    { title: 'Registered', width: 110, cell: ({ registeredAt }) => <Ago time={registeredAt} /> },
    { title: 'Weight', width: 80, cell: ({ weight }) => weight },
    { title: 'Actions', width: 220, cell: (instance) => <Actions instance={instance} writable={service.writable} /> },
  ];
  return (
    <Panel
      title={t('Cluster {name}', { name: cluster.name })}
      actions={
        service.writable ? (
          <ChangeButton label={checker}>
            <CheckerDialog service={service} cluster={cluster} />
          </ChangeButton>
        ) : (
          <Hint>{checker}</Hint>
        )
      }
    >
      <DataTable rows={rows} columns={columns} rowKey={formatAddress} empty="Nothing matches." />
    </Panel>
  );
}

function Address(instance: Instance) {
  return (
    <Stack gap={4}>
      <Box fw={500}>
        <UserText text={formatAddress(instance)} />
      </Box>
      <MetadataChips metadata={instance.metadata} />
    </Stack>
  );
}

function InstanceState({ healthy, enabled, override }: Instance) {
  return (
    <Stack gap={4}>
      <Group gap={4}>
        <Status tone={healthy ? 'good' : 'bad'}>{healthy ? t('healthy') : t('unhealthy')}</Status>
        {!enabled && <Status tone="warn">{override?.enabled === false ? t('drained') : t('disabled')}</Status>}
        {enabled && override && <Status tone="plain">{t('overridden')}</Status>}
      </Group>
      {override && (
        <Hint>
          <UserText text={override.author} />: <UserText text={override.reason} />
        </Hint>
      )}
      {override?.until && <Hint>{t('until {time}', { time: formatTime(override.until) })}</Hint>}
    </Stack>
  );
}

/** The time until eviction, as the server last reported it: a stale page must not show a lease running out. */
function LeaseBar({ lease, owner, healthy }: Instance) {
  if (!lease?.timeLeft) return <Hint>{owner === 'lease' ? '–' : t(owner)}</Hint>;
  const left = parseDuration(lease.timeLeft);
  return (
    <Stack gap={5}>
      <Hint>
        <Ago time={lease.lastBeat} /> · {t('{time} left', { time: formatDuration(left) })}
      </Hint>
      <Progress
        size={4}
        aria-label={t('Time until eviction')}
        color={healthy ? 'teal.6' : 'red.6'}
        value={Math.round((100 * left) / parseDuration(lease.deleteTimeout))}
      />
    </Stack>
  );
}

function Actions({ instance, writable }: { instance: Instance; writable: boolean }) {
  return (
    <Group gap={6}>
      {writable && <OverrideButtons instance={instance} />}
      <Anchor component={Link} href={link('/explain', instanceKey(instance))} fz="xs" p={4}>
        {t('Why?')}
      </Anchor>
    </Group>
  );
}
