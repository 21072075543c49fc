import type { Schemas } from '../../api/client';
import { readNow, unlessAbsent } from '../../api/present';
import { serviceKey, type ServiceKey } from '../../app/location';
import { t } from '../../i18n';

type Settings = Partial<Pick<Schemas['Service'], 'protectThreshold' | 'metadata' | 'selector'>>;

export const readService = (name: ServiceKey) => unlessAbsent(readNow('/service', serviceKey(name)));

export const labelledMetadata = (metadata: Record<string, string>) =>
  Object.fromEntries(
    Object.keys(metadata)
      .sort()
      .map((key) => [`${t('Metadata')} ${key}`, metadata[key]] as const),
  );

/** The settings that a service's tag stands for, by their labels. */
export function settingsOf({ protectThreshold = 0, metadata = {}, selector }: Settings) {
  return { [t('Protect threshold')]: protectThreshold, [t('Selector')]: selector, ...labelledMetadata(metadata) };
}

export const hasSettings = (service: Settings | undefined, wanted: Settings) =>
  service !== undefined && JSON.stringify(settingsOf(service)) === JSON.stringify(settingsOf(wanted));

/** A service that only falls back has a record, but nothing of its own. */
export const onlyBorrows = ({ borrowed, instances, manual, minInstances }: Schemas['Service']) =>
  Boolean(borrowed) && !instances && !manual && minInstances === undefined;
