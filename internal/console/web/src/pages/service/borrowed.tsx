import { Box } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { maxRows, slowPollMs, useApi, type QueryOf } from '../../api/queries';
import { serviceKey, serviceLink, type ServiceKey } from '../../app/location';
import { useNamespaces } from '../../app/namespaces';
import { t } from '../../i18n';
import { formatAddress, formatCount } from '../../i18n/format';
import { HostAnchor, Several } from '../../ui/anchors';
import type { Column } from '../../ui/DataTable';
import { ListPanel } from '../../ui/ListPanel';
import { MetadataChips } from '../../ui/Metadata';
import { Place } from '../../ui/registry';
import { Notice, Status } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import { Share } from './Share';

const columns: Column<Schemas['Instance']>[] = [
  { title: 'Instance', cell: (instance) => <HostAnchor address={formatAddress(instance)} /> },
  { title: 'Cluster', cell: ({ cluster }) => <UserText text={cluster} /> },
  { title: 'Metadata', cell: ({ metadata }) => <MetadataChips metadata={metadata} /> },
  {
    title: 'Status',
    brief: true,
    cell: ({ healthy }) => <Status tone={healthy ? 'good' : 'bad'}>{t(healthy ? 'healthy' : 'unhealthy')}</Status>,
  },
  { title: 'Weight', cell: ({ weight }) => weight },
  { title: 'Share', brief: true, cell: (instance) => <Share {...instance} /> },
];

export function BorrowedInstances({ filter }: { filter: QueryOf<'/instances'> }) {
  const query = useApi('/instances', { ...filter, borrowed: true, limit: maxRows });
  return (
    <ListPanel
      title={t('Fallback instances')}
      query={query}
      columns={columns}
      rowKey={(row) => `${row.cluster} ${formatAddress(row)}`}
      empty="Nothing matches."
    />
  );
}

/** Graphs and applications count borrowed instances without naming their source, so it is read from the service. */
export function SourceOf({ name }: { name: ServiceKey }) {
  return useNamespaces()?.some(({ id, fallbacks }) => id === name.namespace && fallbacks) && <Source {...name} />;
}

function Source(name: ServiceKey) {
  const from = useApi('/service', serviceKey(name), slowPollMs).data?.borrowed?.from;
  return from && <UserText text={` · ${t('from {from}', { from })}`} />;
}

function switchText({ from, to, serving }: Schemas['ListSwitch']) {
  if (serving === 0) return 'stops falling back to {from} and gets no available instance';
  if (!to) return 'returns from {from} to its own instances';
  return from ? 'switches from {from} to {to}' : 'falls back to {to}';
}

const maxSwitches = 50;

/** What fallbacks make of a planned change. Services that get nothing come first. */
export function Switches({ plan = {} }: { plan?: Partial<Schemas['DrainPlan']> }) {
  const { switches = [], switchesTotal = 0, keepOldList = [], keepOldListTotal = 0 } = plan;
  if (switchesTotal + keepOldListTotal === 0) return null;
  const shown = switches.toSorted((a, b) => Math.sign(a.serving) - Math.sign(b.serving)).slice(0, maxSwitches);
  return (
    <>
      <Box className="panel" p="sm" mah={220} tabIndex={0} style={{ overflowY: 'auto' }}>
        <Box fw={500}>{t('Services that switch their list: {n}', { n: formatCount(switchesTotal) })}</Box>
        {shown.map((one) => (
          <Box key={serviceLink(one)} mt={6} c={one.serving === 0 ? 'var(--bad)' : undefined}>
            <UserText text={`${one.service} ${t(switchText(one), one)}`} max={600} />
            <Hint>
              <Place of={one} /> · {t('{n} available', { n: formatCount(one.serving) })} ·{' '}
              {t('Consumers: {n}', { n: formatCount(one.consumers) })}
            </Hint>
          </Box>
        ))}
        {switchesTotal > shown.length && t('and {n} more', { n: formatCount(switchesTotal - shown.length) })}
      </Box>
      {keepOldListTotal > 0 && (
        <Notice tone="warn">
          {t('Consumers ({n}) that keep calling the old instances, since their SDK ignores an empty list:', {
            n: formatCount(keepOldListTotal),
          })}{' '}
          <Several
            items={keepOldList}
            others={keepOldListTotal - keepOldList.length}
            show={({ address, application = '', service }) => (
              <UserText text={`${address} ${application} (${service})`} />
            )}
          />
        </Notice>
      )}
    </>
  );
}
