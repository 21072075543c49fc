import { Anchor, Group, NativeSelect } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { useMayUseServices } from '../../api/session';
import { useLink, useParam } from '../../app/location';
import { useMirror } from '../../app/namespaces';
import { OtherNamespaces } from '../../app/OtherNamespaces';
import { ChangeButton } from '../../change/ChangeButton';
import { t, term } from '../../i18n';
import { Several } from '../../ui/anchors';
import { HealthFilter, SearchFilter, useHealth, useSearchText } from '../../ui/filters';
import { Page } from '../../ui/layout';
import { MirrorNotices } from '../../ui/mirrors';
import { Doubts, problemTone } from '../../ui/problems';
import { ServiceAnchor } from '../../ui/registry';
import { Notice } from '../../ui/status';
import { sorts, type Sort } from './columns';
import { NewServiceDialog } from './NewServiceDialog';
import { ServiceTable } from './ServiceTable';

const healthChoices = ['healthy', 'unhealthy', 'empty'] as const;

export function ServicesPage() {
  const [namespace] = useParam('namespace');
  const [wanted, setSort] = useParam('sort');
  const sort = (Object.keys(sorts) as Sort[]).find((one) => one === wanted) ?? 'name';
  const filter = { namespace, q: useSearchText('q'), health: useHealth(healthChoices), sort };
  const problems = useApi('/problems', { namespace, limit: maxRows }).data;
  const mirror = useMirror(namespace);
  const create = (
    <ChangeButton label={t('New service')}>
      <NewServiceDialog namespace={namespace} />
    </ChangeButton>
  );
  return (
    <Page title={t('Services')} actions={useMayUseServices('w', namespace) && !mirror && create}>
      <MirrorNotices ailing={problems?.mirrors} shown={mirror} />
      {problems && <Troubled {...problems} />}
      <Doubts incomplete={problems?.incomplete} />
      <Group gap="xs">
        <SearchFilter name="q" label={t('Name, group, IP:port or key=value')} />
        <HealthFilter choices={healthChoices} />
        <NativeSelect
          hiddenFrom="md"
          aria-label={t('Order')}
          data={Object.entries(sorts).map(([value, label]) => ({ value, label: t(label) }))}
          value={sort}
          onChange={({ target }) => setSort(target.value)}
        />
      </Group>
      <ServiceTable
        key={namespace}
        filter={filter}
        onSort={setSort}
        problems={problems?.items ?? []}
        otherwise={<OtherNamespaces of="services" />}
      />
    </Page>
  );
}

/** A service that is down may have been cleaned up, and then the table lacks it. */
function Troubled({ items, total }: Schemas['Problems']) {
  const [worst] = items;
  const overview = useLink()('/', {});
  return (
    worst && (
      <Notice tone={problemTone(worst.kind)}>
        <Anchor component={Link} href={overview} c="inherit" underline="always">
          {t('Problems')}
        </Anchor>
        {': '}
        <Several
          items={items}
          max={4}
          others={total - items.length}
          rest={overview}
          show={(problem) => (
            <>
              <ServiceAnchor of={problem} /> ({term(problem.kind)})
            </>
          )}
        />
      </Notice>
    )
  );
}
