import { Group } from '@mantine/core';
import { Redirect } from 'wouter';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { applicationLink, useParam } from '../../app/location';
import { formatCount } from '../../i18n/format';
import { SearchFilter, useSlowSearchText } from '../../ui/filters';
import { Empty, Page, Panel } from '../../ui/layout';
import { Truncation } from '../../ui/ListPanel';
import { NoRows } from '../../ui/NoRows';
import { Doubts } from '../../ui/problems';
import { Loaded } from '../../ui/status';
import { Suggestion } from '../../ui/Suggestion';
import { Hint } from '../../ui/text';
import { ApplicationTable } from './ApplicationTable';
import { t } from './words';

export function ApplicationsPage() {
  const q = useSlowSearchText('q');
  const query = useApi('/applications', { namespace: useParam('in')[0], q, limit: maxRows }, slowPollMs);
  // A link from a place that knows no namespace goes on to the application, if only one has that name.
  const [open] = useParam('open');
  const named = query.data?.items.filter(({ name }) => name === open) ?? [];
  if (named.length === 1) return <Redirect to={applicationLink(named[0]!)} replace />;
  const total = query.data && <Hint>{t('Total: {n}', { n: formatCount(query.data.total) })}</Hint>;
  return (
    <Page title={t('Applications')} subtitle={t('Named by what their clients report, or else by what they register.')}>
      <Group gap="xs">
        <SearchFilter name="q" label={t('Application, SDK or IP')} />
      </Group>
      <Doubts incomplete={query.data?.incomplete} />
      <Panel title={t('Applications')} actions={total}>
        <Loaded query={query}>
          {(list) =>
            list.suggestion ? (
              <Empty>
                <Suggestion name={list.suggestion} />
              </Empty>
            ) : (
              <>
                <ApplicationTable
                  applications={list.items}
                  empty={
                    <NoRows filtered={q}>
                      {t('No applications yet. Start one whose Nacos client registers or subscribes here.')}
                    </NoRows>
                  }
                />
                <Truncation list={list} command="apps -A" />
              </>
            )
          }
        </Loaded>
      </Panel>
    </Page>
  );
}
