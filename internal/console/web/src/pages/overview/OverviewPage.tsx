import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { contextPath, prefix } from '../../api/paths';
import { useApi } from '../../api/queries';
import { useCaller, useMayUseConfigs, useMayUseServices } from '../../api/session';
import { defaultNamespace, useLink } from '../../app/location';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { Empty, Page, Panel } from '../../ui/layout';
import { Loaded, Status } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import { ChangeList } from '../changes/ChangeList';
import { AllDrafts } from '../drafts/Drafts';
import { NodeState } from '../nodes/ClusterPicture';
import { Problems } from './Problems';
import { Tiles } from './Tiles';

type Cluster = Schemas['Cluster'];

export function OverviewPage() {
  const cluster = useApi('/cluster');
  const { data } = cluster;
  return (
    <Page
      title={t('Overview')}
      subtitle={t(data?.partial ? 'Figures cover the services that your account may read.' : 'All namespaces')}
    >
      <Problems cluster={cluster} />
      {useMayUseConfigs('r') && <AllDrafts />}
      {useMayUseServices('w', defaultNamespace) && data?.services === 0 && <FirstSteps />}
      <RecentChanges />
      {data && <Tiles {...data} />}
      {data && <RaftLine {...data} />}
    </Page>
  );
}

const shownChanges = 5;
const changesEveryMs = 10_000;

function RecentChanges() {
  const link = useLink();
  const changes = useApi('/changes', { since: '1h', limit: shownChanges, fold: true }, changesEveryMs);
  const { items = [], total = 0 } = changes.data ?? {};
  const periods = (
    <>
      {total > items.length && (
        <Hint>{t('{n} of {total} in the last hour', { n: items.length, total: formatCount(total) })}</Hint>
      )}
      <Anchor component={Link} href={link('/changes', {})} fz="xs">
        {t('Last 15 minutes')}
      </Anchor>
      <Anchor component={Link} href={link('/changes', { period: '1h' })} fz="xs">
        {t('Last hour')}
      </Anchor>
    </>
  );
  return (
    <Panel title={t('Recent changes')} actions={periods}>
      <Loaded query={changes}>{(page) => <ChangeList page={page} empty={t('No changes in the last hour.')} />}</Loaded>
    </Panel>
  );
}

function RaftLine({ leader, term, nodes, unreachable }: Cluster) {
  const link = useLink();
  const ids = [...nodes.map(({ id }) => id), ...unreachable].sort((a, b) =>
    a.localeCompare(b, 'en', { numeric: true }),
  );
  return (
    <Group className="panel" role="group" aria-label={t('Raft')} px="md" py="xs" gap="6px 20px">
      <Anchor component={Link} href={link('/nodes', {})} fw={600}>
        {t('Raft')}
      </Anchor>
      {!leader && <Status tone="bad">{t('No leader')}</Status>}
      {ids.map((id) => (
        <Group key={id} gap={6} role="group" aria-label={id}>
          <UserText text={id} max={64} />
          <NodeState node={nodes.find((node) => node.id === id)} />
        </Group>
      ))}
      <Box ml="auto">
        <Hint>{t('term {n}', { n: term })}</Hint>
      </Box>
    </Group>
  );
}

/** The example registers the node itself as a persistent instance, which passes its probes and needs no beats. */
function FirstSteps() {
  const { auth, user } = useCaller();
  const instance = `serviceName=demo&ip=127.0.0.1&port=${location.port || 8848}&ephemeral=false`;
  const command = `curl ${auth ? `-u ${user} ` : ''}-X POST '${location.origin}${prefix}${contextPath}/v1/ns/instance?${instance}'`;
  return (
    <div className="panel">
      <Empty>
        <p>{t('No services yet. Point a Nacos client at this address, or try:')}</p>
        <code className="user-text">{command}</code>
      </Empty>
    </div>
  );
}
