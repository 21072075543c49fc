import type { Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { serviceLink } from '../../app/location';

/** Whether an outage that lasts is no problem, as that of a retired service. It counts as one while that is unknown. */
export function useIsHarmless({ namespace = '', group = '', name }: Schemas['Change']) {
  const { data, error } = useApi('/problems', { kind: 'down', limit: maxRows });
  if (error || !data || data.next || data.incomplete?.length || data.unheard?.length) return false;
  const link = serviceLink({ namespace, group, service: name });
  return !data.items.some((problem) => serviceLink(problem) === link);
}
