import { Group, NativeSelect, SegmentedControl } from '@mantine/core';
import { useApi } from '../../api/queries';
import { useReadsOnlyConfigs } from '../../api/session';
import { useParam, useSetParams } from '../../app/location';
import { formatCount } from '../../i18n/format';
import { useCursors } from '../../ui/cursors';
import { pageSize } from '../../ui/DataTable';
import { Page, Panel } from '../../ui/layout';
import { NoRows } from '../../ui/NoRows';
import { Loaded } from '../../ui/status';
import { Hint } from '../../ui/text';
import { ActivityChart } from './ActivityChart';
import { changeKinds, ChangeList } from './ChangeList';
import { ConfigChanges } from './ConfigChanges';
import { t } from '../words';

type Kind = keyof typeof changeKinds;

const periods = [
  { value: '15m', since: '15m', label: 'Last 15 minutes' },
  { value: '1h', since: '1h', label: 'Last hour' },
  { value: 'all', since: '1970-01-02T00:00:00Z', label: 'All that is kept' },
] as const;

/** What changed in instances, overrides, configurations and members. */
export function ChangesPage() {
  const onlyConfigs = useReadsOnlyConfigs();
  const [namespace] = useParam('in');
  const [wantedPeriod] = useParam('period');
  const [wantedKind] = useParam('kind');
  const setParams = useSetParams();
  // Only configurations are searched by these, and the search is not bound to the last minutes.
  const searched = [useParam('author'), useParam('since'), useParam('until'), useParam('write')].some(
    ([value]) => value,
  );
  const period = periods.find(({ value }) => value === wantedPeriod) ?? periods[searched ? 2 : 0];
  const kind =
    onlyConfigs || (searched && !wantedKind)
      ? 'config'
      : (Object.keys(changeKinds) as Kind[]).find((one) => one === wantedKind);
  const kinds = Object.entries(changeKinds).map(([value, label]) => ({ value, label: t(label) }));
  return (
    <Page title={t('Changes')} subtitle={t('What changed, the newest first.')}>
      <Group gap="xs">
        <SegmentedControl
          aria-label={t('Period')}
          data={periods.map(({ value, label }) => ({ value, label: t(label) }))}
          value={period.value}
          onChange={(value) => setParams({ period: value, write: '' })}
        />
        {!onlyConfigs && (
          <NativeSelect
            aria-label={t('Kind')}
            data={[{ value: '', label: t('All kinds') }, ...kinds]}
            value={kind ?? ''}
            onChange={({ target }) => setParams({ kind: target.value || (searched ? 'all' : ''), write: '' })}
          />
        )}
      </Group>
      {kind === 'config' ? (
        <ConfigChanges namespace={namespace} since={period.since} />
      ) : (
        <>
          <Timeline namespace={namespace} since={period.since} kind={kind} />
          <Activity />
        </>
      )}
    </Page>
  );
}

function Timeline(filter: { namespace: string; since: string; kind?: Kind }) {
  const { cursor, pager } = useCursors(filter);
  const changes = useApi('/changes', { ...filter, cursor, limit: pageSize, fold: true });
  const total = changes.data && <Hint>{t('Total: {n}', { n: formatCount(changes.data.total) })}</Hint>;
  return (
    <Panel title={t('Timeline')} actions={total}>
      <Loaded query={changes}>
        {(page) => (
          <>
            <ChangeList
              page={page}
              empty={
                <NoRows filtered={filter.kind}>
                  {t(
                    'No changes in this period. Choose a longer one, or register an instance or publish a configuration.',
                  )}
                </NoRows>
              }
            />
            {pager(page.next, page.total)}
          </>
        )}
      </Loaded>
    </Panel>
  );
}

function Activity() {
  const cluster = useApi('/cluster');
  return (
    <Panel title={t('Events per minute')} actions={<Hint>{t('All namespaces')}</Hint>}>
      <Loaded query={cluster}>{({ activity }) => <ActivityChart minutes={activity} />}</Loaded>
    </Panel>
  );
}
