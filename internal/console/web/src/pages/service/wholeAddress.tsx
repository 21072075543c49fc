import { Checkbox } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { t } from '../../i18n';
import { sameInstance } from './override';

type Instance = Schemas['Instance'];

/** A field that extends a change to the other instances at an address in the namespace. While it is ticked, host is set. */
export function useWholeAddress(instance: Instance, concerns: (instance: Instance) => boolean = () => true) {
  const [whole, setWhole] = useInputState(false);
  const { namespace, ip } = instance;
  const found = useApi('/instances', { namespace, ip, limit: maxRows }).data?.items.filter(concerns) ?? [];
  const others = found.filter((other) => !sameInstance(other, instance)).length;
  return {
    host: whole ? { namespace, ip } : undefined,
    field: (others > 0 || whole) && (
      <Checkbox
        label={t('Also the other instances at {ip} in this namespace: {n}', { ip, n: others })}
        checked={whole}
        onChange={setWhole}
      />
    ),
  };
}
