import type { Schemas } from '../../api/client';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { useMayUseServices } from '../../api/session';
import { useParam } from '../../app/location';
import { useNamespaces } from '../../app/namespaces';
import { ChangeButton } from '../../change/ChangeButton';
import { revealControls } from '../../i18n/format';
import { isDrained } from '../service/override';
import { DrainDialog, EnableDialog } from '../service/OverrideButtons';
import { t } from '../words';

/** A drain of a host covers one namespace, so each in which it has instances gets its buttons, the header's first. */
export function HostDrains({ ip }: { ip: string }) {
  const [chosen] = useParam('namespace');
  const instances = useApi('/instances', { ip, limit: maxRows }, slowPollMs).data?.items ?? [];
  const namespaces = new Set([chosen, ...instances.map(({ namespace }) => namespace)]);
  return [...namespaces].map((id) => (
    <HostDrain key={id} id={id} instances={instances.filter(({ namespace }) => namespace === id)} />
  ));
}

/** The end of a host's drain leaves such a drain alone. */
const hasOwnDrain = ({ override }: Schemas['Instance']) => override?.drain && !override.drain.host;

function HostDrain({ id, instances }: { id: string; instances: Schemas['Instance'][] }) {
  const name = revealControls(useNamespaces()?.find((namespace) => namespace.id === id)?.name || id);
  const enabled = instances.find((one) => one.enabled);
  const drained = instances.find((one) => isDrained(one) && !hasOwnDrain(one));
  if (!useMayUseServices('w', id)) return null;
  return (
    <>
      {enabled && (
        <ChangeButton label={t('Drain host in {name}', { name })}>
          <DrainDialog instance={enabled} wholeHost />
        </ChangeButton>
      )}
      {drained && (
        <ChangeButton label={t('Enable host in {name}', { name })}>
          <EnableDialog instance={drained} wholeHost />
        </ChangeButton>
      )}
    </>
  );
}
