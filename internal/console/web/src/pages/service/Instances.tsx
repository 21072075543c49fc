import { Anchor, Box, Group, Progress, Stack } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { explainLink, serviceKey } from '../../app/location';
import { useMirror } from '../../app/namespaces';
import { basisOf } from '../../change/basis';
import { ChangeButton } from '../../change/ChangeButton';
import { t, term } from '../../i18n';
import { formatAddress, formatCount, formatDuration, parseDuration } from '../../i18n/format';
import { ApplicationAnchor, ClientAnchor, HostAnchor } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { HealthFilter, SearchFilter, useHealth, useSearchText } from '../../ui/filters';
import { Empty, Panel } from '../../ui/layout';
import { Truncation } from '../../ui/ListPanel';
import { MetadataChips } from '../../ui/Metadata';
import { Loaded } from '../../ui/status';
import { Ago, Hint, UserText } from '../../ui/text';
import { BorrowedInstances } from './borrowed';
import { InstanceState } from './InstanceState';
import { remove } from './override';
import { OverrideButtons } from './OverrideButtons';
import { instanceKey, useInstance } from './present';
import { reportOf } from './reports';
import { CheckerDialog } from './settings';
import { Share } from './Share';
import { TrafficDialog } from './TrafficDialog';

type Service = Schemas['Service'];
type Instance = Schemas['Instance'];

export const healthChoices = ['healthy', 'unhealthy', 'disabled'] as const;

export const searchOf = (text: string) => (text.includes('=') ? { metadata: [text] } : { q: text });

/** The instances of a service, one table for each cluster. */
export function Instances({ service }: { service: Service }) {
  const filter = { ...serviceKey(service), ...searchOf(useSearchText('q')), health: useHealth(healthChoices) };
  const query = useApi('/instances', { ...filter, limit: maxRows });
  const mirror = useMirror(service.namespace);
  return (
    <>
      <Group gap="xs">
        <Totals {...service} />
        <SearchFilter name="q" label={t('IP, IP:port or key=value')} />
        <HealthFilter choices={healthChoices} />
      </Group>
      {service.borrowed && <BorrowedInstances filter={filter} />}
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
            {service.clusters.length === 0 && (
              <Panel title={t('Instances')}>
                <Empty>
                  {t('No instances. Start an application that registers under this name.')}{' '}
                  {service.writable &&
                    !mirror &&
                    t('For one without a Nacos client, such as a database, press Add instance.')}
                </Empty>
              </Panel>
            )}
            <Truncation list={list} command="instances SERVICE" />
          </>
        )}
      </Loaded>
    </>
  );
}

function Totals({ instances, unhealthy, disabled, minInstances, borrowed, protectThreshold = 0 }: Service) {
  const figures = [
    { label: t(borrowed ? 'Own instances' : 'Instances'), value: instances },
    ...(minInstances === undefined ? [] : [{ label: t('Minimum'), value: minInstances }]),
    { label: t('Unhealthy'), value: unhealthy, alarm: unhealthy > 0 },
    { label: t('Disabled'), value: disabled },
    { label: t('Protect threshold'), value: protectThreshold },
  ];
  return figures.map(({ label, value, alarm }) => (
    <Group key={label} className="panel" role="group" aria-label={label} gap={8} h={36} px="sm" bdrs="md">
      <Hint>{label}</Hint>
      <Box fw={600} c={alarm ? 'var(--bad)' : undefined}>
        {formatCount(value)}
      </Box>
    </Group>
  ));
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
  const mirror = useMirror(service.namespace);
  const checker = t('Checker: {type}', { type: cluster.checker.type });
  const applications = [...new Set(rows.map(({ application }) => application))];
  const anchor = (name?: string) => <ApplicationAnchor name={name} namespace={service.namespace} />;
  const columns: Column<Instance>[] = [
    { title: 'Instance', width: 150, cell: (instance) => <Address {...instance} /> },
    {
      title: 'Application',
      hidden: applications.length < 2,
      sortBy: ({ application = '' }) => application,
      cell: ({ application }) => anchor(application),
    },
    { title: 'Metadata', cell: ({ metadata }) => <MetadataChips metadata={metadata} /> },
    {
      title: 'Status',
      width: 100,
      brief: true,
      sortBy: ({ healthy, enabled }) => 2 * Number(healthy) + Number(enabled),
      cell: (instance) => <InstanceState {...instance} />,
    },
    {
      title: mirror ? 'Source' : rows.every(({ ephemeral }) => !ephemeral) ? 'Last probe' : 'Last heartbeat',
      width: 150,
      cell: (instance) => <Liveness {...instance} />,
    },
    {
      title: 'Registered',
      width: 90,
      sortBy: ({ registeredAt = '' }) => Date.parse(registeredAt) || 0,
      cell: ({ registeredAt }) => <Ago time={registeredAt} />,
    },
    { title: 'Weight', width: 60, cell: ({ weight }) => weight },
    {
      title: 'Share',
      width: 50,
      brief: true,
      sortBy: ({ share = 0 }) => Math.round(share * 1e9),
      cell: (instance) => <Share {...instance} />,
    },
    {
      title: 'Actions',
      width: 60,
      brief: true,
      cell: (instance) => <Actions instance={instance} writable={service.writable} />,
    },
  ];
  return (
    <Panel
      title={t('Cluster {name}', { name: cluster.name })}
      actions={
        <>
          {applications.length === 1 && applications[0] && (
            <Box className="text" fz="xs" c="dimmed">
              {t('Application')} {anchor(applications[0])}
            </Box>
          )}
          {mirror ? null : service.writable ? (
            <ChangeButton label={checker}>
              <CheckerDialog service={service} cluster={cluster} />
            </ChangeButton>
          ) : (
            <Hint>{checker}</Hint>
          )}
        </>
      }
    >
      <DataTable
        rows={rows}
        columns={columns}
        rowKey={formatAddress}
        addressOf={formatAddress}
        empty={
          service.instances > 0
            ? 'Nothing matches.'
            : 'No instances. Start an application that registers under this name.'
        }
      />
    </Panel>
  );
}

function Address(instance: Instance) {
  return (
    <Box className="one-line" fw={500}>
      <HostAnchor address={formatAddress(instance)} />
    </Box>
  );
}

/** What decides the health of an instance: probes, a connection or heartbeats. */
function Liveness(instance: Instance) {
  const { owner, probe, client } = instance;
  if (instance.link) return <Hint>{t('link {link}', { link: instance.link })}</Hint>;
  if (owner === 'lease') return <LeaseBar {...instance} />;
  if (owner === 'session')
    return <Hint>{client ? <ClientAnchor id={client} text={t('connected')} /> : t('connected')}</Hint>;
  if (!probe) return <Hint>{t(owner)}</Hint>;
  return (
    <Hint>
      <div className="one-line">
        <UserText text={t('{type} probe of {target}', { type: probe.type, target: probe.target })} />
      </div>
      {probe.error && (
        <Box c="var(--bad)">
          <UserText text={term(probe.error)} />
        </Box>
      )}
    </Hint>
  );
}

/** The time until eviction, as the server last reported it: a stale page must not show a lease running out. */
function LeaseBar({ lease, healthy }: Instance) {
  if (!lease?.timeLeft) return <Hint>–</Hint>;
  const left = parseDuration(lease.timeLeft);
  const none = (
    <span title={t('No heartbeat since the leader renewed all leases, as it does after an election.')}>
      {t('none seen')}
    </span>
  );
  return (
    <Stack gap={2}>
      <Hint>
        <div className="one-line">
          {lease.lastBeat ? <Ago time={lease.lastBeat} /> : none} · {t('{time} left', { time: formatDuration(left) })}
        </div>
      </Hint>
      <Progress
        size={3}
        aria-label={t('Time until eviction')}
        color={healthy ? 'teal.6' : 'red.6'}
        value={Math.round((100 * left) / parseDuration(lease.deleteTimeout))}
      />
    </Stack>
  );
}

function Actions({ instance, writable }: { instance: Instance; writable: boolean }) {
  return (
    <Group className="one-line" gap={4}>
      {writable && <OverrideButtons instance={instance} />}
      {writable && !instance.link && instance.owner === 'persistent' && (
        <ChangeButton label={t('Remove')}>
          <RemoveDialog opened={instance} />
        </ChangeButton>
      )}
      <Anchor component={Link} href={explainLink(instanceKey(instance))} fz="xs" p={4}>
        {t('Why?')}
      </Anchor>
    </Group>
  );
}

function RemoveDialog({ opened }: { opened: Instance }) {
  const [instance, shown] = useInstance(opened);
  const basis = basisOf({
    ...shown,
    tag: ({ revision }) => revision,
    isMine: (present) => !present && reportOf({ instance, withdrawn: true }),
  });
  return (
    <TrafficDialog
      name="remove-instance"
      action={t('Remove')}
      effect={t('The instance is deregistered. It comes back only if someone registers it again.')}
      danger
      target={instance}
      planned={{ enabled: 'false' }}
      basis={basis}
      apply={(reason, condition) => remove(instance, reason, condition).then(reportOf)}
    />
  );
}
