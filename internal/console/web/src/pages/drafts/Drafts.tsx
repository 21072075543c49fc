import { Box } from '@mantine/core';
import type { ConfigKey } from '../../api/configs';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { configLink, useParam } from '../../app/location';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { OnDemand } from '../../ui/OnDemand';

// The script that shows drafts is loaded only if there is one.
const load = () => import('./DraftList');

const useDrafts = (namespace?: string, everyMs?: number) =>
  useApi('/configs/drafts', { namespace, limit: maxRows }, everyMs).data?.items ?? [];

/** The drafts that wait: the list of one configuration, or a line that opens the list of the namespace. */
export function Drafts({ of }: { of?: ConfigKey }) {
  const [linked] = useParam('draft');
  const all = useDrafts(of?.namespace);
  const drafts = all.filter(({ changes }) => !of || changes.some((change) => configLink(change) === configLink(of)));
  return (
    (drafts.length > 0 || linked) && (
      <OnDemand name="drafts" load={load}>
        {({ DraftList }) => <DraftList drafts={drafts} linked={linked} folded={!of} />}
      </OnDemand>
    )
  );
}

/** One line for the drafts of all namespaces. */
export function AllDrafts() {
  const drafts = useDrafts(undefined, slowPollMs);
  return (
    drafts.length > 0 && (
      <OnDemand name="drafts" load={load}>
        {({ WaitingEverywhere }) => <WaitingEverywhere drafts={drafts} />}
      </OnDemand>
    )
  );
}

/** Their number, for the menu. */
export function DraftCount() {
  const n = useApi('/configs/drafts', { limit: 1 }).data?.total ?? 0;
  const label = t('Waiting drafts: {n}', { n });
  return (
    n > 0 && (
      <Box role="img" aria-label={label} title={label} c="var(--warn)" fz="xs" fw={700} mx={-6}>
        {formatCount(n)}
      </Box>
    )
  );
}
