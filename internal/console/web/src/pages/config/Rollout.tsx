import { Progress } from '@mantine/core';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { api, bodyOf, hasStatus, withQuery, type Schemas } from '../../api/client';
import type { ConfigKey } from '../../api/configs';
import { maxRows, pace, requestDeadline, useOutcome } from '../../api/queries';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { sentence } from '../../i18n/sentences';
import { silenceOf } from '../../plan/words';
import { ApplicationAnchor, HostAnchor } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { Truncation } from '../../ui/ListPanel';
import { Loaded, Notice, Status } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import type { Release } from './releases';
import { audienceOf } from './words';

/** Someone who has just published watches this. */
const rolloutPollMs = 1000;

const columns: Column<Schemas['ConfigListener']>[] = [
  {
    title: 'Client',
    cell: ({ address, via }) => (
      <div>
        <HostAnchor address={address} />
        <Hint>{via && <UserText text={t('via {address}', { address: via })} />}</Hint>
      </div>
    ),
  },
  { title: 'Application', cell: ({ app }) => <ApplicationAnchor name={app} /> },
  { title: 'Node', cell: ({ node }) => node },
  { title: 'Cached', cell: ({ holds, md5 }) => holds ?? (md5 ? t('unknown content') : '–') },
  { title: 'Is served', cell: ({ gets }) => gets ?? '–' },
  { title: 'Gray release', cell: ({ gray }) => gray && <UserText text={`${gray.name}: ${audienceOf(gray)}`} /> },
  {
    title: 'Status',
    cell: ({ current, disconnected }) => (
      <Status tone={current ? 'good' : 'warn'}>
        {current ? t('current') : disconnected ? t('behind, disconnected') : t('behind')}
      </Status>
    ),
  },
];

/** A client that holds nothing because there is nothing is not called current. */
const columnsOfMissing = columns.with(-1, {
  title: 'Status',
  cell: ({ current }) => <Status tone="warn">{current ? t('does not exist') : t('behind')}</Status>,
});

export function Unanswered({ members }: { members?: string[] }) {
  return members && <Notice tone="warn">{silenceOf(members)}</Notice>;
}

/** The listeners with the node's verdict on them. A 1.4.0 node has only the listeners. */
function readRollout(name: ConfigKey) {
  const options = { ...withQuery({ ...name, limit: maxRows }), signal: requestDeadline() };
  return bodyOf(api.POST('/config/rollout', { ...options, body: {} })).catch((error: Error) =>
    hasStatus(error, 405) ? bodyOf(api.GET('/config/rollout', options)) : Promise.reject(error),
  );
}

export function useRollout(name: ConfigKey) {
  const { data, error } = useQuery({
    queryKey: ['rollout', name],
    queryFn: () => readRollout(name),
    placeholderData: keepPreviousData,
    ...pace(rolloutPollMs),
  });
  return useOutcome({ data, error });
}

/** Which client holds which revision. Those that are behind come first. */
export function Rollout({ query, releases }: { query: ReturnType<typeof useRollout>; releases: Release[] }) {
  const { total = 0, current = 0, verdict: delivery, unanswered } = query.data ?? {};
  const silent = delivery ? delivery.leftOut : unanswered;
  const label = t('{n} of {total} current', { n: formatCount(current), total: formatCount(total) });
  // A canary that dies leaves the list, and all who remain are current.
  const doubted = releases.filter(({ verdict }) => verdict.tone === 'warn' || verdict.tone === 'bad');
  const proven = releases.every(({ verdict }) => verdict.tone === 'good');
  const color = proven && delivery?.done ? 'var(--good)' : 'var(--warn)';
  const progress = total > 0 && !query.data?.missing && (
    <>
      <Progress w={140} color={color} value={(100 * current) / total} aria-label={label} />
      <span role="status">{label}</span>
      {releases.map(({ gray: { name }, verdict }) => (
        <Status key={name} tone={verdict.tone === 'bad' ? 'bad' : 'warn'}>
          <UserText max={80} text={t('{n} on gray content {name}', { n: verdict.holders ?? '?', name })} />
        </Status>
      ))}
    </>
  );
  return (
    <Panel title={t('Rollout')} actions={progress}>
      {doubted.map(({ gray, verdict }) => (
        <Notice key={gray.name} tone={verdict.tone}>
          <UserText text={`${gray.name}: ${verdict.text}`} max={2 * maxName} />
        </Notice>
      ))}
      {delivery?.pending?.map((reason) => (
        <Notice key={reason} tone="warn">
          <UserText text={sentence(reason)} max={20_000} />
        </Notice>
      ))}
      <Unanswered members={silent} />
      <Loaded query={query}>
        {({ listeners, missing }) => (
          <>
            <DataTable
              rows={listeners}
              columns={missing ? columnsOfMissing : columns}
              rowKey={(listener) => String(listeners.indexOf(listener))}
              empty="No client listens to this configuration."
            />
            <Truncation list={{ items: listeners, total }} />
          </>
        )}
      </Loaded>
    </Panel>
  );
}
