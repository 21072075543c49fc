import { SimpleGrid } from '@mantine/core';
import { useEffect, useRef } from 'react';
import { hasStatus, type Schemas } from '../../api/client';
import { queryClient, slowPollMs, useApi } from '../../api/queries';
import type { ServiceKey } from '../../app/location';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { ApplicationAnchor, Several } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { Empty, Panel } from '../../ui/layout';
import { OnDemand } from '../../ui/OnDemand';
import { Doubts, ProblemStatus } from '../../ui/problems';
import { Loaded } from '../../ui/status';
import { Hint } from '../../ui/text';
import { UseTable } from '../applications/uses';
import './graph.css';

type Graph = Schemas['Graph'];

/** The ids of the panels that list what a box for several stands for. */
export const listIds = { dependents: 'dependents', dependencies: 'dependencies' };

/** The graph is read seldom, but at once when a problem of the service begins or ends. */
function useGraph(name: ServiceKey, problems?: string) {
  const seen = useRef(problems);
  useEffect(() => {
    if (seen.current !== undefined && seen.current !== problems)
      void queryClient.invalidateQueries({ queryKey: ['/graph'] });
    seen.current = problems;
  }, [problems]);
  return useApi('/graph', name, slowPollMs);
}

/** Who depends on a service and what it depends on, as a picture and as lists with every application. */
export function Dependencies({ name, problems }: { name: ServiceKey; problems?: string }) {
  const query = useGraph(name, problems);
  // Without a service or a consumer there is no graph.
  if (hasStatus(query.error, 404)) return <Empty>{t('No client subscribes to this service.')}</Empty>;
  return <Loaded query={query}>{(graph) => <GraphPanels graph={graph} />}</Loaded>;
}

function GraphPanels({ graph }: { graph: Graph }) {
  const { dependents, dependencies, nodes } = graph;
  if (nodes.length < 2)
    return (
      <Panel title={t('Dependencies')}>
        <Doubts {...graph} />
        <Empty>{t('No application subscribes to this service, and its providers subscribe to nothing.')}</Empty>
      </Panel>
    );
  const direct = dependents.filter(({ depth }) => depth === 1).length;
  const counts = t('{n} direct, {others} upstream', {
    n: formatCount(direct),
    others: formatCount(dependents.length - direct),
  });
  const deeper = (dependents.at(-1)?.depth ?? 0) > Math.max(...nodes.map(({ depth }) => depth));
  const note = [
    t('An arrow is a subscription or a recent read, not a call.'),
    (deeper || dependents.some(({ through = [] }) => through.length > maxArrows)) &&
      t('Some arrows or farther applications are only in the list below.'),
  ];
  return (
    <>
      <Doubts {...graph} />
      <Panel title={t('Dependencies')} note={note.filter(Boolean).join(' ')}>
        <OnDemand name="graph" load={() => import('./GraphPicture')}>
          {({ GraphPicture }) => <GraphPicture graph={graph} />}
        </OnDemand>
      </Panel>
      <SimpleGrid cols={{ base: 1, lg: 2 }} style={{ alignItems: 'start' }}>
        <Panel id={listIds.dependents} title={t('Applications that depend on it')} actions={<Hint>{counts}</Hint>}>
          <Dependents {...graph} />
        </Panel>
        <Panel id={listIds.dependencies} title={t('It depends on')}>
          <UseTable uses={dependencies} counted="Clients" empty="No subscription of its providers is known." />
        </Panel>
      </SimpleGrid>
    </>
  );
}

/** The server draws no more from one application. */
const maxArrows = 3;

function Dependents({ namespace, dependents }: Graph) {
  const anchor = (name: string) => <ApplicationAnchor name={name} namespace={namespace} />;
  const columns: Column<Schemas['Dependent']>[] = [
    { title: 'Application', sortBy: ({ name }) => name, cell: ({ name }) => <b className="name">{anchor(name)}</b> },
    { title: 'Clients', brief: 'titled', sortBy: ({ clients }) => clients, cell: ({ clients }) => clients },
    {
      title: 'Subscribes',
      brief: true,
      cell: ({ through, moreThrough }) =>
        through ? (
          <span className="text">
            {t('through')} <Several items={through} show={anchor} /> {moreThrough && t('and more')}
          </span>
        ) : (
          t('directly')
        ),
    },
    {
      title: 'Status',
      brief: true,
      hidden: !dependents.some(({ problem }) => problem),
      cell: ({ problem }) => <ProblemStatus kind={problem} />,
    },
  ];
  return (
    <DataTable
      rows={dependents}
      columns={columns}
      rowKey={({ name }) => name}
      empty="No client subscribes to this service."
    />
  );
}
