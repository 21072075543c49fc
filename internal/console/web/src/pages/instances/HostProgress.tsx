import { Stack } from '@mantine/core';
import { useMemo } from 'react';
import type { Schemas } from '../../api/client';
import { maxRows, slowPollMs, useApi } from '../../api/queries';
import { serviceKey } from '../../app/location';
import { formatAddress, formatCount } from '../../i18n/format';
import { Panel } from '../../ui/layout';
import { ErrorNotice, Notice } from '../../ui/status';
import { ConsumerProgress, type Awaited } from '../service/ConsumerProgress';
import { t } from './words';

/** As long as the node's wait covers the services that an address has left. */
const lately = '10m';

/**
 * The instances and overrides at an address, and whether it is out of traffic: wholly, partly or not at all.
 * That is undefined until it is known. A clean shutdown ends a drain, but a slow consumer still has the host then.
 */
export function useHost(ip: string) {
  const overrides = useApi('/overrides', { ip, limit: maxRows });
  const drains = overrides.data?.items.filter(({ enabled }) => enabled === false) ?? [];
  // The search walks all instances, so it keeps the usual pace only during a drain.
  const everyMs = drains.length > 0 ? undefined : slowPollMs;
  const instances = useApi('/instances', { ip, limit: maxRows }, everyMs);
  const events = useApi('/events', { ip, since: lately, limit: 1 }, slowPollMs);
  const error = overrides.error ?? instances.error ?? events.error;
  const serving = instances.data?.items.filter(({ enabled }) => enabled).length ?? 0;
  const extent = () => {
    if (!overrides.data || !instances.data || !events.data) return undefined;
    if (serving > 0) return drains.length > 0 ? 'partly' : 'not';
    return drains.length + instances.data.total + events.data.items.length > 0 ? 'wholly' : 'not';
  };
  return { ip, overrides, instances, serving, out: extent(), error } as const;
}

export type HostState = ReturnType<typeof useHost>;

const awaitedOf = (drain: Schemas['Override']): Awaited => ({
  ...serviceKey(drain),
  cluster: drain.cluster,
  instance: [formatAddress(drain)],
});

/** Who still has a host that is out of traffic. It comes from the node, so everybody sees the same. */
export function HostProgress({ ip, out, instances, serving, error }: HostState) {
  const drains = instances.data?.items.flatMap(({ override }) => (override?.enabled === false ? override : [])) ?? [];
  const about = JSON.stringify(out === 'wholly' ? [{ host: { ip } }] : drains.map(awaitedOf));
  const services = useMemo(() => JSON.parse(about) as Awaited[], [about]);
  if (out !== 'wholly' && out !== 'partly') return <ErrorNotice error={error} />;
  return (
    <Panel title={t('Who still has this host')}>
      <Stack p="sm" gap="xs">
        {out === 'partly' && (
          <Notice tone="warn">
            {t('Only a part of this host is drained. Instances that are still enabled: {n}', {
              n: formatCount(serving),
            })}
          </Notice>
        )}
        {services.length > 0 && <ConsumerProgress key={about} services={services} lasting partial={out === 'partly'} />}
      </Stack>
    </Panel>
  );
}
