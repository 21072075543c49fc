import { Anchor, Box, Group, SegmentedControl, Stack } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../api/client';
import { useApi } from '../api/queries';
import { configLink, link, useParam, useSetParams } from '../app/location';
import { useNamespaceLabel } from '../app/namespaces';
import { andMore, formatCount, formatTime, sumOf } from '../i18n/format';
import { ruleText } from '../i18n/sentences';
import { HostAnchor } from '../ui/anchors';
import { useCursors } from '../ui/cursors';
import { DataTable, pageSize, type Column } from '../ui/DataTable';
import { SearchFilter, TimeFilter, useSearchText, useTime } from '../ui/filters';
import { Page, Panel } from '../ui/layout';
import { AllNamespaces } from '../ui/NoRows';
import { Loaded, Notice, Status } from '../ui/status';
import { Ago, Captioned, Hint, maxName, UserText } from '../ui/text';
import { Values } from './audit/Values';
import { actionsWith, actionText, errorText, t } from './audit/words';
import { justAfter, OneWrite } from './changes/OneWrite';

type Entry = Schemas['AuditRecord'];
type Feed = Schemas['AuditFeed'];

const tones = { ok: 'good', refused: 'bad', unknown: 'warn' } as const;

/** A search may read files on every node, so it is repeated less often than other queries. */
const searchEveryMs = 30_000;

/** The history of the configuration that a record is about. A purge leaves none. */
function historyOf({ action, target = '' }: Entry) {
  const [, namespace, group, dataId] = /^([^/]+)\/([^/]+)\/(\S+)/.exec(target) ?? [];
  if (!/^config\.(?!purge)/.test(action) || !namespace || !group || !dataId) return undefined;
  return `${configLink({ namespace, group, dataId })}#history`;
}

function actionOf({ action, new: value }: Entry) {
  const { draft: id } = (value ?? {}) as { draft?: number };
  return action === 'config.draft' && id ? actionText(action, t('Draft {id}', { id })) : actionText(action);
}

/** The row of a write of several configurations. It leads to their records. */
function Write({ folded, target = '', time }: Entry) {
  const { counts = {}, began } = folded ?? {};
  const label = useNamespaceLabel();
  const [namespace] = target.split('/');
  const actions = Object.entries(counts).map(([action, n]) => `${formatCount(n)} × ${actionText(action)}`);
  return (
    <div>
      {actions.join(', ')}
      <Hint>
        <Anchor component={Link} href={link('/audit', { namespace, in: namespace, write: began, to: time })} inherit>
          <UserText text={target.replace(/^[^/]+/, label)} max={maxName} /> {andMore(sumOf(counts))}
        </Anchor>
      </Hint>
    </div>
  );
}

/** A target begins with the id of its namespace, if it has one. */
function Change(entry: Entry) {
  const { action, target = '', detail } = entry;
  const label = useNamespaceLabel();
  const shown = target.replace(/^(namespace|quota)\./.test(action) ? /^\S+/ : /^[^/\s]+(?=\/)/, label);
  if (action.startsWith('standing_drain.')) {
    const [namespace = '', name = ''] = target.split(/\/(.*)/s);
    return <Captioned text={actionOf(entry)} caption={`${label(namespace)} / ${ruleText(name)}`} />;
  }
  if (action.startsWith('fallback.')) {
    return <Captioned text={actionOf(entry)} caption={target.replace(/^[^/]+/, label)} />;
  }
  const history = historyOf(entry);
  if (!history) return <Captioned text={actionOf(entry)} caption={detail ? `${shown}: ${detail}` : shown} />;
  const { rolledBackTo } = (entry.new ?? {}) as { rolledBackTo?: number };
  return (
    <div>
      {(!rolledBackTo || action === 'config.approve') && <UserText text={actionOf(entry)} />}{' '}
      {rolledBackTo && <Status tone="warn">{t('Rolled back to {n}', { n: rolledBackTo })}</Status>}
      <Hint>
        <Anchor component={Link} href={history} inherit>
          <UserText text={shown} max={maxName} />
        </Anchor>
      </Hint>
    </div>
  );
}

const columns: Column<Entry>[] = [
  { title: 'Time', cell: ({ time }) => <Ago time={time} /> },
  {
    title: 'User',
    width: 140,
    cell: ({ user, address }) => (
      <div>
        <UserText text={user} />
        <Hint>
          <HostAnchor address={address} />
        </Hint>
      </div>
    ),
  },
  {
    title: 'Change',
    cell: (entry) =>
      entry.folded ? (
        <Write {...entry} />
      ) : (
        <div>
          <Change {...entry} />
          <Values {...entry} />
        </div>
      ),
  },
  { title: 'Reason', cell: ({ reason, error }) => <Captioned text={reason} caption={errorText(error)} /> },
  { title: 'Status', cell: ({ outcome }) => <Status tone={tones[outcome]}>{t(outcome)}</Status> },
];

/** Names the nodes whose records the search could not see. */
function Gaps({ unanswered, ends = [] }: Feed) {
  const notes = [
    unanswered && `${t('The records of these nodes are missing, as they do not answer:')} ${unanswered.join(', ')}`,
    ...ends.map(({ node, error }) => error && t('Records of {node} may be missing: {error}', { node, error })),
  ];
  return notes.map(
    (note) =>
      note && (
        <Notice key={note} tone="warn">
          <UserText text={note} max={600} />
        </Notice>
      ),
  );
}

/** Says how far back the search has looked. */
function Reach({ searchedTo, ends = [] }: Feed) {
  const oldest = ends.flatMap(({ node, oldest }) => (oldest ? [`${formatTime(oldest)} (${node})`] : []));
  const text = searchedTo
    ? t('Searched back to {time}. The next page goes on from there.', { time: formatTime(searchedTo) })
    : oldest.length > 0 && t('Searched back to the oldest kept records: {times}.', { times: oldest.join(', ') });
  return (
    text && (
      <Box p="sm">
        <Hint>{text}</Hint>
      </Box>
    )
  );
}

/** What the fields ask for, or else the records of the one write that the URL names. */
function useFilter() {
  const [namespace] = useParam('in');
  const q = useSearchText('q');
  const logins = useParam('kind')[0] === 'logins';
  const fields = { q, qAction: actionsWith(q), since: useTime('since'), until: useTime('until') };
  const began = useTime('write');
  const ended = useTime('to');
  if (began && ended)
    return { namespace, q: '', action: 'config.', since: began, until: justAfter(ended), fold: false };
  return { ...(logins ? { action: 'auth' } : { namespace }), ...fields, fold: true };
}

/** Says that nothing matches only if all records were searched, and what the log never has. */
function NoRecords({ feed, searched, logins }: { feed: Feed; searched: boolean; logins: boolean }) {
  const [namespace] = useParam('in');
  if (feed.next) return t('Nothing matches so far.');
  if (feed.unanswered || feed.ends?.some(({ error }) => error))
    return t('No match in the records that could be searched. Others are missing.');
  if (logins) return t('No logins match. The use of a valid token is no login.');
  if (!searched) return t('No records yet. Publish a configuration or drain an instance, and it is recorded here.');
  return (
    <>
      <div>{namespace ? t('No match in this namespace.') : t('Nothing matches.')}</div>
      <Hint>
        {t('Reads and the registrations of running applications are not recorded. Logins have their own list.')}
      </Hint>
    </>
  );
}

export function AuditPage() {
  const filter = useFilter();
  const setParams = useSetParams();
  const { cursor, pager } = useCursors(filter);
  const searched = filter.q || filter.since || filter.until;
  const logins = filter.action === 'auth';
  const records = useApi(
    '/audit',
    { ...filter, cursor, limit: pageSize },
    searched || filter.namespace || cursor ? searchEveryMs : undefined,
  );
  return (
    <Page title={t('Audit log')} subtitle={t('Who changed what, and why.')}>
      {filter.fold ? (
        <Group gap="xs" align="end">
          <SegmentedControl
            aria-label={t('Kind')}
            data={[
              { value: '', label: t('Changes') },
              { value: 'logins', label: t('Logins') },
            ]}
            value={logins ? 'logins' : ''}
            onChange={(kind) => setParams({ kind })}
          />
          <SearchFilter name="q" label={t('User, token, action, target or reason')} />
          <TimeFilter name="since" label={t('From')} />
          <TimeFilter name="until" label={t('Until')} />
        </Group>
      ) : (
        <OneWrite time={filter.since} onLeave={() => setParams({ write: '', to: '' })} />
      )}
      {filter.namespace && filter.fold && (
        <Hint>
          {t('Changes of accounts, members and switches belong to no namespace.')} <AllNamespaces />
        </Hint>
      )}
      {records.data && <Gaps {...records.data} />}
      <Panel title={t(logins ? 'Logins' : 'Recent changes')}>
        <Loaded query={records}>
          {(feed) => (
            <Stack gap={0}>
              <DataTable
                rows={feed.items}
                columns={columns}
                rowKey={JSON.stringify}
                empty={<NoRecords feed={feed} searched={Boolean(searched)} logins={logins} />}
              />
              <Reach {...feed} />
              {pager(feed.next)}
            </Stack>
          )}
        </Loaded>
      </Panel>
    </Page>
  );
}
