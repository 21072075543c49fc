import { Group } from '@mantine/core';
import { Crown, Server, ServerOff } from 'lucide-react';
import type { Schemas } from '../../api/client';
import { t, term } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { Panel } from '../../ui/layout';
import { Status } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import './nodes.css';

/** The leader beside a column of the members to which it replicates. */
export function ClusterPicture({ leader, nodes, unreachable, leases }: Schemas['Cluster']) {
  const others = [...nodes.map(({ id }) => id), ...unreachable]
    .filter((id) => id !== leader)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  const card = (id: string) => <NodeCard id={id} node={nodes.find((node) => node.id === id)} />;
  const guard = (
    <Status tone={leases.storm ? 'warn' : 'plain'}>
      {leases.storm ? t('Mass-eviction protection active') : t('Mass-eviction protection inactive')}
    </Status>
  );
  return (
    <Panel title={t('Cluster')} actions={leases.leading && guard}>
      <div className="topology" data-led={leader ? '' : undefined}>
        {leader ? card(leader) : <Status tone="bad">{t('No leader')}</Status>}
        {others.length > 0 && (
          <ul>
            {others.map((id) => (
              <li key={id}>{card(id)}</li>
            ))}
          </ul>
        )}
      </div>
    </Panel>
  );
}

function NodeCard({ id, node }: { id: string; node?: Schemas['Status'] }) {
  const leads = node?.leader === id;
  const Icon = leads ? Crown : Server;
  return (
    <div className="node" role="group" aria-label={id}>
      <Group gap={8} justify="center" fw={600}>
        {node ? <Icon size={16} /> : <ServerOff size={16} />}
        <UserText text={id} max={64} />
        <NodeState node={node} />
      </Group>
      {node && (
        <Hint>
          {leads ? t('term {n}', { n: node.term }) : t('lag {n} ms', { n: node.lagMs })} ·{' '}
          {t('index {n}', { n: formatCount(node.applied) })}
        </Hint>
      )}
    </div>
  );
}

/** The Raft role of a node, or what is wrong with it. */
export function NodeState({ node }: { node?: Schemas['Status'] }) {
  if (!node) return <Status tone="bad">{t('unreachable')}</Status>;
  if (node.diverged) return <Status tone="bad">{t('diverged')}</Status>;
  if (!node.ready) return <Status tone="warn">{t('not ready')}</Status>;
  return <Status tone={node.leader ? 'good' : 'warn'}>{term(node.state.toLowerCase())}</Status>;
}
