import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { useParam } from '../../app/location';
import { formatAddress, formatTime } from '../../i18n/format';
import { HostAnchor } from '../../ui/anchors';
import type { Column } from '../../ui/DataTable';
import { Page } from '../../ui/layout';
import { ListPanel } from '../../ui/ListPanel';
import { NoRows } from '../../ui/NoRows';
import { PlacedService } from '../../ui/registry';
import { Ago, Captioned } from '../../ui/text';
import { StandingDrains } from './StandingDrains';
import { t } from './words';

type Override = Schemas['Override'];

const valuesOf = ({ enabled, weight, metadata }: Override) =>
  [
    enabled !== undefined && t(enabled ? 'enabled' : 'drained'),
    weight !== undefined && `${t('weight')} ${weight}`,
    metadata && t('metadata'),
  ]
    .filter(Boolean)
    .join(', ');

const columns: Column<Override>[] = [
  { title: 'Service', sortBy: ({ service }) => service, cell: (override) => <PlacedService of={override} /> },
  { title: 'Instance', brief: true, cell: (override) => <HostAnchor address={formatAddress(override)} /> },
  { title: 'Change', brief: true, sortBy: valuesOf, cell: valuesOf },
  { title: 'Reason', cell: ({ reason, author }) => <Captioned text={reason} caption={author} /> },
  {
    title: 'Time',
    brief: true,
    sortBy: ({ since = '' }) => Date.parse(since) || 0,
    cell: ({ since }) => <Ago time={since} />,
  },
  { title: 'Expires', cell: ({ until }) => (until ? formatTime(until) : '–') },
];

export function OverridesPage() {
  const query = useApi('/overrides', { namespace: useParam('in')[0], limit: maxRows });
  return (
    <Page title={t('Overrides')} subtitle={t('What operators have set or drained, also for absent instances.')}>
      <StandingDrains />
      <ListPanel
        title={t('Overrides')}
        query={query}
        columns={columns}
        rowKey={JSON.stringify}
        empty={
          <NoRows>
            {t('No overrides. To drain an instance or change its weight, press Drain or Edit on its service’s page.')}
          </NoRows>
        }
        command="overrides -A"
      />
    </Page>
  );
}
