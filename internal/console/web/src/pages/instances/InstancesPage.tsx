import { Group } from '@mantine/core';
import { slowPollMs, useApi } from '../../api/queries';
import { useParam } from '../../app/location';
import { formatCount } from '../../i18n/format';
import { useCursors } from '../../ui/cursors';
import { pageSize } from '../../ui/DataTable';
import { HealthFilter, SearchFilter, useHealth, useSearchText } from '../../ui/filters';
import { Page, Panel } from '../../ui/layout';
import { NoRows } from '../../ui/NoRows';
import { Loaded } from '../../ui/status';
import { Hint } from '../../ui/text';
import { healthChoices, searchOf } from '../service/Instances';
import { InstanceTable } from './InstanceTable';
import { t } from './words';

/** The instances of all services. */
export function InstancesPage() {
  const search = useSearchText('q');
  const filter = { namespace: useParam('in')[0], health: useHealth(healthChoices), ...searchOf(search) };
  const { cursor, pager } = useCursors(filter);
  const query = useApi('/instances', { ...filter, cursor, limit: pageSize }, slowPollMs);
  return (
    <Page title={t('Instances')}>
      <Group gap="xs">
        <SearchFilter name="q" label={t('Service, IP, IP:port or key=value')} />
        <HealthFilter choices={healthChoices} />
      </Group>
      <Panel
        title={t('Instances')}
        actions={query.data && <Hint>{t('Total: {n}', { n: formatCount(query.data.total) })}</Hint>}
      >
        <Loaded query={query}>
          {({ items, next, total }) => (
            <>
              <InstanceTable
                instances={items}
                empty={
                  <NoRows filtered={search || filter.health}>
                    {t('No instances yet. Start an application whose Nacos client points at this address.')}
                  </NoRows>
                }
              />
              {pager(next, total)}
            </>
          )}
        </Loaded>
      </Panel>
    </Page>
  );
}
