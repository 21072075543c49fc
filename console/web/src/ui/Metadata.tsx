import { UserText } from './text';

/** Keys that Dubbo, Spring Cloud and gRPC add to every instance. They rarely tell two instances apart. */
const frameworkKey = new RegExp(
  '^(dubbo|management|meta|metadata|startup|spring|gRPC|service-name-mapping)([._-]|$)|' +
    '^(anyhost|application|background|category|deprecated|dynamic|executor-management-mode|file-cache|generic|interface|' +
    'IPv6|ipv6|logger|methods|path|pid|prefer\\.serialization|protocol|release|revision|side|timestamp|unloadClusterRelated)$',
);

const rank = (key: string) => (key.startsWith('preserved.') ? 2 : Number(frameworkKey.test(key)));

/** The user's keys first, then those of frameworks, then Nacos' own. */
export const metadataEntries = (metadata?: Record<string, string> | null) =>
  Object.entries(metadata ?? {}).sort(([a], [b]) => rank(a) - rank(b) || a.localeCompare(b));

/** One line of as many entries as fit. A click shows them all. */
export function MetadataChips({ metadata }: { metadata?: Record<string, string> | null }) {
  const entries = metadataEntries(metadata);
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
      </details>
    )
  );
}
