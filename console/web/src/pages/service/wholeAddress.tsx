import { Checkbox } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { t } from '../../i18n';
import { sameInstance } from './override';

type Instance = Schemas['Instance'];

/**
 * A field that extends a change to the other instances at an address in the namespace, as far as it concerns them.
 * While it is ticked, host lists them all. With always there is no field, and no choice.
 */
export function useWholeAddress(
  instance: Instance,
  concerns: (instance: Instance) => boolean = () => true,
  always = false,
) {
  const [whole, setWhole] = useInputState(always);
  const { namespace, ip } = instance;
  // After a partial failure the dialog stays open, and goes on with what it finds now.
  const found = useApi('/instances', { namespace, ip, limit: maxRows }).data?.items.filter(concerns) ?? [];
  const others = found.filter((other) => !sameInstance(other, instance)).length;
  return {
    host: whole ? found : undefined,
    field: !always && (others > 0 || whole) && (
      <Checkbox
        label={t('Also the other instances at {ip} in this namespace: {n}', { ip, n: others })}
        checked={whole}
        onChange={setWhole}
      />
    ),
  };
}
