import type { ConfigKey } from '../../api/configs';
import { maxRows, useApi } from '../../api/queries';
import { configLink, useParam } from '../../app/location';
import { OnDemand } from '../../ui/OnDemand';

/** The drafts that wait, of one configuration or in all namespaces. Their script is loaded only if there is one to show. */
export function Drafts({ of }: { of?: ConfigKey }) {
  const [linked] = useParam('draft');
  const all = useApi('/configs/drafts', { namespace: of?.namespace, limit: maxRows }).data?.items ?? [];
  const drafts = all.filter(({ changes }) => !of || changes.some((change) => configLink(change) === configLink(of)));
  return (
    (drafts.length > 0 || linked) && (
      <OnDemand name="drafts" load={() => import('./DraftList')}>
        {({ DraftList }) => <DraftList drafts={drafts} linked={linked} />}
      </OnDemand>
    )
  );
}
