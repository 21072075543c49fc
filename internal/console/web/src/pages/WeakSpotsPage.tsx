import { Group, NativeSelect } from '@mantine/core';
import type { Schemas } from '../api/client';
import { maxRows, slowPollMs, useApi } from '../api/queries';
import { useParam } from '../app/location';
import { useNamespaceLabel } from '../app/namespaces';
import { term, type Message } from '../i18n';
import { ApplicationAnchor, HostAnchor } from '../ui/anchors';
import type { Column } from '../ui/DataTable';
import { Page } from '../ui/layout';
import { ListPanel } from '../ui/ListPanel';
import { NoRows } from '../ui/NoRows';
import { Doubts } from '../ui/problems';
import { ServiceAnchor } from '../ui/registry';
import { Status } from '../ui/status';
import { UserText } from '../ui/text';
import { t } from './words';

type Spot = Schemas['WeakSpot'];

const kinds: Record<Spot['kind'], Message> = {
  single_instance: 'single instance',
  one_host: 'all on one host',
  one_zone: 'all in one zone',
  old_sdk: 'old SDK',
  http_heartbeats: 'HTTP heartbeats',
};

export function WeakSpotsPage() {
  const label = useNamespaceLabel();
  const [wanted, setKind] = useParam('kind');
  const kind = (Object.keys(kinds) as Spot['kind'][]).find((one) => one === wanted);
  const query = useApi('/weak-spots', { namespace: useParam('in')[0], kind, limit: maxRows }, slowPollMs);
  const columns: Column<Spot>[] = [
    {
      title: 'Service or application',
      sortBy: ({ service, application }) => service ?? application ?? '',
      cell: ({ namespace, group = '', service, application }) =>
        service ? (
          <ServiceAnchor of={{ namespace, group, service }} />
        ) : (
          <b className="name">
            <ApplicationAnchor name={application} namespace={namespace} />
          </b>
        ),
    },
    {
      title: 'Kind',
      brief: true,
      sortBy: (spot) => spot.kind,
      cell: (spot) => <Status tone="warn">{term(kinds[spot.kind] ?? spot.kind)}</Status>,
    },
    {
      title: 'Detail',
      brief: true,
      sortBy: ({ detail }) => detail,
      cell: (spot) =>
        spot.kind === 'single_instance' || spot.kind === 'one_host' ? (
          <HostAnchor address={spot.detail} />
        ) : (
          <UserText text={spot.detail} />
        ),
    },
    {
      title: 'Dependents',
      sortBy: ({ dependents }) => dependents,
      cell: ({ service, dependents }) => service && dependents,
    },
    {
      title: 'Namespace',
      brief: true,
      hidden: new Set(query.data?.items.map(({ namespace }) => namespace)).size < 2,
      sortBy: ({ namespace }) => label(namespace),
      cell: ({ namespace }) => <UserText text={label(namespace)} max={24} />,
    },
  ];
  return (
    <Page
      title={t('Weak spots')}
      subtitle={t('Services that one failure takes down, and applications that learn of changes late.')}
    >
      <Group gap="xs">
        <NativeSelect
          aria-label={t('Kind')}
          data={[
            { value: '', label: t('All kinds') },
            ...Object.entries(kinds).map(([value, name]) => ({ value, label: t(name) })),
          ]}
          value={kind ?? ''}
          onChange={({ target }) => setKind(target.value)}
        />
      </Group>
      <Doubts incomplete={query.data?.incomplete} />
      <ListPanel
        title={t('Weak spots')}
        query={query}
        columns={columns}
        rowKey={JSON.stringify}
        empty={
          <NoRows filtered={kind}>
            {t('No weak spots. A service is checked as soon as it has an available instance.')}
          </NoRows>
        }
        command="problems --weak-spots -A"
      />
    </Page>
  );
}
