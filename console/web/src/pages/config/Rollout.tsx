import { Box, Progress } from '@mantine/core';
import type { Schemas } from '../../api/client';
import type { ConfigKey } from '../../api/configs';
import { maxRows, useApi } from '../../api/queries';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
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

function Refused({ clients }: { clients: string[] }) {
  const translated = clients.map((client) =>
    client.replace(/via (.+)/, (_, address: string) => t('via {address}', { address })),
  );
  const text = t('These clients are refused, and get no change: {clients}.', { clients: translated.join(', ') });
  return (
    <Notice tone="warn">
      <UserText text={text} max={20_000} />
    </Notice>
  );
}

export const useRollout = (name: ConfigKey) => useApi('/config/rollout', { ...name, limit: maxRows }, rolloutPollMs);

/** Which client holds which revision. Those that are behind come first. */
export function Rollout({ query, releases }: { query: ReturnType<typeof useRollout>; releases: Release[] }) {
  const { total = 0, current = 0, refused, unanswered } = query.data ?? {};
  const label = t('{n} of {total} current', { n: formatCount(current), total: formatCount(total) });
  // A canary that dies leaves the list, and all who remain are current.
  const doubted = releases.filter(({ verdict }) => verdict.tone === 'warn' || verdict.tone === 'bad');
  const proven = releases.every(({ verdict }) => verdict.tone === 'good');
  const color = proven && !refused && !unanswered ? 'var(--good)' : 'var(--warn)';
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
      {refused && <Refused clients={refused} />}
      <Loaded query={query}>
        {({ listeners, unanswered, missing }) => (
          <>
            <Box p={unanswered && 'sm'}>
              <Unanswered members={unanswered} />
            </Box>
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
