import { useState } from 'react';
import { SecretsButton } from '../editor/SecretsButton';
import { isSecretEntry } from './secretEntry';
import { UserText } from './text';

/** Keys that Dubbo, Spring Cloud and gRPC add to every instance. They rarely tell two instances apart. */
const frameworkKey = new RegExp(
  '^(dubbo|management|meta|metadata|startup|spring|gRPC|service-name-mapping)([._-]|$)|' +
    '^(anyhost|application|background|category|deprecated|dynamic|executor-management-mode|file-cache|generic|interface|' +
    'IPv6|ipv6|logger|methods|path|pid|prefer\\.serialization|protocol|release|revision|side|timestamp|unloadClusterRelated)$',
);

const rank = (key: string) => (key.startsWith('preserved.') ? 2 : Number(frameworkKey.test(key)));

/** The user's keys first, then those of frameworks, then Nacos' own. */
const metadataEntries = (metadata?: Record<string, string> | null) =>
  Object.entries(metadata ?? {}).sort(([a], [b]) => rank(a) - rank(b) || a.localeCompare(b));

/** The entries with their secrets masked, and a button that shows those, if there are any. */
export function useMetadata(metadata?: Record<string, string> | null) {
  const [revealed, setRevealed] = useState(false);
  const all = metadataEntries(metadata);
  const entries = all.map((entry): [string, string] =>
    !revealed && isSecretEntry(entry) ? [entry[0], '••••••'] : entry,
  );
  const button = all.some(isSecretEntry) && (
    <SecretsButton size="compact-xs" revealed={revealed} onChange={setRevealed} />
  );
  return { entries, button };
}

/** One line of as many entries as fit. A click shows them all. */
export function MetadataChips({ metadata }: { metadata?: Record<string, string> | null }) {
  const { entries, button } = useMetadata(metadata);
  return (
    entries.length > 0 && (
      <details className="chips">
        <summary>
          {entries.map(([key, value]) => (
            <span key={key} className="chip">
              <UserText text={key} />=<UserText text={value} max={300} />
            </span>
          ))}
        </summary>
        {button}
      </details>
    )
  );
}
