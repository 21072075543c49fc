import { maxRows, useApi } from '../../api/queries';
import { useParam } from '../../app/location';
import { Page } from '../../ui/layout';
import { ListPanel } from '../../ui/ListPanel';
import { NoRows } from '../../ui/NoRows';
import { overrideColumns } from './OverrideList';
import { StandingDrains } from './StandingDrains';
import { t } from './words';

export function OverridesPage() {
  const query = useApi('/overrides', { namespace: useParam('in')[0], limit: maxRows });
  return (
    <Page title={t('Overrides')} subtitle={t('What operators have set or drained, also for absent instances.')}>
      <StandingDrains />
      <ListPanel
        title={t('Overrides')}
        query={query}
        columns={overrideColumns}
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
