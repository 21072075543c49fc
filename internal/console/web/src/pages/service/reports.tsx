// What a change of instances has done, and how far the consumers have got with it.
import { Box } from '@mantine/core';
import type { Schemas } from '../../api/client';
import { serviceKey, type ServiceKey } from '../../app/location';
import type { Report } from '../../change/announce';
import { t } from '../../i18n';
import { formatAddress } from '../../i18n/format';
import { UserText } from '../../ui/text';
import { ConsumerProgress } from './ConsumerProgress';
import type { Outcome } from './override';

type Named = Pick<Schemas['Instance'], 'namespace' | 'group' | 'service' | 'ip' | 'port'>;

export const nameOf = (instance: Named) =>
  `${instance.namespace} / ${instance.group} / ${instance.service} ${formatAddress(instance)}`;

/** Names the instances whose drains a change has left alone, and those that stay disabled for another reason. */
export function exceptionsOf(kept: Named[], disabled: Named[] = []): Report {
  const lines = [
    kept.length > 0 && t('Separate or earlier drains were kept: {names}', { names: kept.map(nameOf).join(', ') }),
    disabled.length > 0 && t('These instances are still disabled: {names}', { names: disabled.map(nameOf).join(', ') }),
  ].filter((line) => line !== false);
  if (lines.length === 0) return {};
  const text = lines.map((line) => (
    <Box key={line} c="var(--warn)">
      <UserText text={line} max={600} />
    </Box>
  ));
  return { partly: true, text };
}

/** For a change that withdraws no instance. */
export const progressOf = (service: ServiceKey): Report => ({
  progress: <ConsumerProgress services={[serviceKey(service)]} />,
});

export function reportOf({ instance, kept, withdrawn, undo }: Outcome): Report {
  // The same address may go on serving in another cluster.
  const named = withdrawn && { cluster: instance.cluster, instance: [formatAddress(instance)] };
  return {
    ...exceptionsOf(kept ? [instance] : []),
    progress: <ConsumerProgress services={[{ ...serviceKey(instance), ...named }]} />,
    undo: undo && (() => undo().then(reportOf)),
  };
}
