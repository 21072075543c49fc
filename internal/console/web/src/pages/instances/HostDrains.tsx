import { useMayUseServices } from '../../api/session';
import { ChangeButton } from '../../change/ChangeButton';
import { drainHost, isHostDrained, useHostEnable, type Host } from '../service/host';
import { effectOfDrain, useExpiry } from '../service/OverrideButtons';
import { TrafficDialog } from '../service/TrafficDialog';
import { t } from '../words';

/** Both buttons cover all namespaces. Enable is always offered, since a drain outlasts an instance that has crashed. */
export function HostDrains({ ip }: Host) {
  if (!useMayUseServices('w')) return null;
  return (
    <>
      <ChangeButton label={t('Drain host')}>
        <DrainDialog ip={ip} />
      </ChangeButton>
      <ChangeButton label={t('Enable host')}>
        <EnableDialog ip={ip} />
      </ChangeButton>
    </>
  );
}

function DrainDialog(host: Host) {
  const expiry = useExpiry(t('Duration of the drain'));
  return (
    <TrafficDialog
      name="drain-host"
      action={t('Drain')}
      effect={effectOfDrain(true)}
      target={host}
      planned={{ enabled: 'false' }}
      apply={(reason) => drainHost(host, expiry.spec, reason)}
      isStored={() => isHostDrained(host)}
    >
      {expiry.field}
    </TrafficDialog>
  );
}

function EnableDialog(host: Host) {
  const change = useHostEnable(host);
  return (
    <TrafficDialog
      name="enable-host"
      action={t('Enable')}
      effect={t('This ends the drain of the host, also for instances that are absent now. Separate drains stay.')}
      repair
      target={host}
      planned={{ enabled: 'own' }}
      {...change}
    />
  );
}
