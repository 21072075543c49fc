import type { Schemas } from '../../api/client';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { useMayUseServices } from '../../api/session';
import { useNamespaces } from '../../app/namespaces';
import { ChangeButton } from '../../change/ChangeButton';
import { revealControls } from '../../i18n/format';
import { DrainDialog } from '../service/OverrideButtons';
import { t } from '../words';

/** A drain of a host covers one namespace, so each in which it still has an enabled instance gets a button. */
export function HostDrains({ ip }: { ip: string }) {
  const instances = useApi('/instances', { ip, limit: maxRows }, slowPollMs).data?.items ?? [];
  const several = new Set(instances.map(({ namespace }) => namespace)).size > 1;
  const enabled = new Map(instances.filter((one) => one.enabled).map((one) => [one.namespace, one]));
  return [...enabled].map(([namespace, instance]) => <HostDrain key={namespace} instance={instance} named={several} />);
}

function HostDrain({ instance, named }: { instance: Schemas['Instance']; named: boolean }) {
  const namespace = useNamespaces()?.find(({ id }) => id === instance.namespace);
  const name = revealControls(namespace?.name || instance.namespace);
  return (
    useMayUseServices('w', instance.namespace) && (
      <ChangeButton label={named ? t('Drain host in {name}', { name }) : t('Drain host')}>
        <DrainDialog instance={instance} wholeHost />
      </ChangeButton>
    )
  );
}
