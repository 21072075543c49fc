import { Box } from '@mantine/core';
import { serverNow, type Schemas } from '../../api/client';
import type { ConfigKey } from '../../api/configs';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { useCaller } from '../../api/session';
import { configLink, useParam } from '../../app/location';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { OnDemand } from '../../ui/OnDemand';

// The script that shows drafts is loaded only if there is one.
const load = () => import('./DraftList');

const useDrafts = (namespace?: string, everyMs?: number) =>
  useApi('/configs/drafts', { namespace, limit: maxRows }, everyMs).data?.items ?? [];

const decisionsShownMs = 7 * 24 * 3600_000;

/** The caller's drafts that were approved or discarded lately. Without an account, those of all who had none. */
function useDecided(namespace: string) {
  const { user } = useCaller();
  const all = useApi('/configs/drafts', { namespace, decided: true, limit: maxRows }).data?.items ?? [];
  return all.filter(({ own, author, decision }) => {
    if (!decision || decision.outcome === 'replaced') return false;
    const isCallers = user ? own : !author.user;
    return isCallers && serverNow() - Date.parse(decision.time) < decisionsShownMs;
  });
}

/**
 * The drafts that wait: the list of one configuration, or a line that opens the list of the namespace. Below it, what
 * became of the caller's own.
 */
export function Drafts({ of }: { of?: ConfigKey }) {
  const [linked] = useParam('draft');
  const [namespace] = useParam('namespace');
  const isHere = ({ changes }: Schemas['ConfigDraft']) =>
    !of || changes.some((change) => configLink(change) === configLink(of));
  const drafts = useDrafts(of?.namespace).filter(isHere);
  const decided = useDecided(namespace).filter(isHere);
  return (
    (drafts.length + decided.length > 0 || linked) && (
      <OnDemand name="drafts" load={load}>
        {({ DraftList, Decided }) => (
          <>
            <DraftList drafts={drafts} linked={linked} folded={!of} />
            {decided.length > 0 && <Decided drafts={decided} />}
          </>
        )}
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
