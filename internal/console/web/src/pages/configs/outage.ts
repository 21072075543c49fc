import { hasStatus } from '../../api/client';
import { t } from '../../i18n';

/** Says in the user's language why a node serves no configurations at all. Other errors stay as they are. */
export function explainOutage<T>(query: { data: T | undefined; error: Error | null }): typeof query {
  const cause = (hasStatus(query.error, 503) && query.error?.message) || '';
  const outage = (message: string) => ({ data: undefined, error: new Error(message) });
  if (cause.includes('--config-service'))
    return outage(t('The configuration service is off: this node runs with --config-service=false.'));
  return query;
}
