// What the dialogs of an instance rest on.
import { useState } from 'react';
import type { Schemas } from '../../api/client';
import { readNow, unlessAbsent } from '../../api/present';
import { serviceKey } from '../../app/location';
import type { Basis } from '../../change/basis';
import { t } from '../../i18n';
import { formatTime } from '../../i18n/format';
import { labelledMetadata } from './basis';

type Instance = Schemas['Instance'];

export type InstanceKey = Pick<Instance, 'namespace' | 'group' | 'service' | 'cluster' | 'ip' | 'port'>;

export function instanceKey(instance: InstanceKey) {
  const { cluster, ip, port } = instance;
  return { ...serviceKey(instance), cluster, ip, port };
}

export const readInstance = (key: InstanceKey) => unlessAbsent(readNow('/instance', instanceKey(key)));

/** An override outlasts an eviction. */
export const readOverride = (key: InstanceKey) => unlessAbsent(readNow('/override', instanceKey(key)));

export const termsOf = ({ author, reason, until }: Partial<Schemas['Override']> = {}) =>
  [author, reason, until && t('until {time}', { time: formatTime(until) })].filter(Boolean).join(' · ');

/** Health is left out, since it changes without anybody's doing. */
export function labelledValues(
  { enabled, weight, metadata = {} }: Partial<Schemas['Override']>,
  override?: Schemas['Override'],
) {
  return {
    [t('Status')]: enabled === undefined ? undefined : t(enabled ? 'enabled' : 'disabled'),
    [t('Weight')]: weight,
    [t('Reason')]: termsOf(override),
    ...labelledMetadata(metadata),
  };
}

/** The instance as a dialog has shown it, and the part of the dialog's basis that keeps it so. */
export function useInstance(opened: Instance, onRebase?: (present: Instance, before: Instance) => void) {
  const [instance, setInstance] = useState(opened);
  const shown: Omit<Basis<Instance>, 'isMine'> = {
    seen: opened,
    read: () => readInstance(opened),
    values: (present) => labelledValues(present, present.override),
    rebase(present, before) {
      setInstance(present);
      onRebase?.(present, before);
    },
  };
  return [instance, shown] as const;
}
