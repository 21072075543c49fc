import { useEffect } from 'react';
import type { Schemas } from '../../api/client';
import { useApi } from '../../api/queries';
import { t } from '../../i18n';
import { errorText } from '../../i18n/errors';
import { formatCount } from '../../i18n/format';
import { useCursors } from '../../ui/cursors';
import { pageSize } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { MirrorNotices } from '../../ui/mirrors';
import { Doubts, kindText, ProblemList, problemTone } from '../../ui/problems';
import { Loading, Notice, Status } from '../../ui/status';
import { UserText } from '../../ui/text';
import { Mistakes } from '../clients/Mistakes';
import { allIsWell, failingNodes, type Answer } from './verdict';

const bySeverity = ['down', 'misdirected', 'degraded', 'behind', 'no_failover'];

function nodeTroubles(cluster: Schemas['Cluster']) {
  const failing = failingNodes(cluster);
  return [
    !cluster.leader && t('No leader is known.'),
    failing.length > 0 && t('Nodes that need attention: {ids}.', { ids: failing.join(', ') }),
    cluster.leases.storm &&
      t('Many instances fell silent at once. Evictions delayed: {n}.', { n: cluster.leases.held }),
  ].filter(Boolean);
}

/** The problems of all namespaces, and whatever keeps the console from knowing them all. */
export function Problems({ cluster }: { cluster: Answer<Schemas['Cluster']> }) {
  const { cursor, pager, rewind } = useCursors(null);
  const problems = useApi('/problems', { cursor, limit: pageSize });
  const { data } = problems;
  const emptied = Boolean(cursor) && data?.items.length === 0;
  useEffect(() => void (emptied && rewind()), [emptied, rewind]);
  if (allIsWell(problems, cluster))
    return (
      <>
        <Notice tone="good">{t('No problems, and every member has reported.')}</Notice>
        <Mistakes found={data?.mistakes} />
      </>
    );
  const error = problems.error ?? cluster.error;
  const troubles = cluster.data ? nodeTroubles(cluster.data) : [];
  const counts = Object.entries(data?.counts ?? {})
    .toSorted(([a], [b]) => bySeverity.indexOf(a) - bySeverity.indexOf(b))
    .map(([kind, n]) => <Status key={kind} tone={problemTone(kind)}>{`${formatCount(n)} ${kindText(kind)}`}</Status>);
  return (
    <>
      {error && (
        <Notice tone="bad">
          {t('It is not known whether there are problems now.')} <UserText text={errorText(error)} max={600} />
        </Notice>
      )}
      <MirrorNotices ailing={data?.mirrors} />
      {data && data.total > 0 && (
        <Panel title={t('Problems')} actions={counts}>
          <ProblemList problems={data.items} />
          {pager(data.next, data.total)}
        </Panel>
      )}
      <Mistakes found={data?.mistakes} />
      {troubles.length > 0 && <Notice tone="warn">{troubles.join(' ')}</Notice>}
      <Doubts incomplete={data?.incomplete} />
      {!error && (!data || (data.total === 0 && !cluster.data)) && <Loading />}
    </>
  );
}
