import { useApi } from '../../api/queries';
import type { ServiceKey } from '../../app/location';
import { t } from '../../i18n';
import { Several } from '../../ui/anchors';
import { Place, ServiceAnchor } from '../../ui/registry';
import { Notice } from '../../ui/status';

/** Says that a service does not exist, and suggests those with a similar name unless it is down. */
export function Absent({ name, down }: { name: ServiceKey; down?: boolean }) {
  const misses = useApi('/explain', name).data?.nearMisses ?? [];
  return (
    <Notice tone="plain">
      {t('This service does not exist: it was never registered, or was removed after its last instance left.')}
      {!down && misses.length > 0 && (
        <div>
          {t('Did you mean')}{' '}
          <Several
            items={misses}
            show={(miss) => (
              <>
                <ServiceAnchor of={miss} /> (<Place of={miss} />)
              </>
            )}
          />
          {t('?')}
        </div>
      )}
    </Notice>
  );
}
