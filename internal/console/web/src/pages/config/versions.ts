import type { Schemas } from '../../api/client';

type Version = Schemas['ConfigVersion'];

/**
 * What a version is compared with: the last content before it that differs, in a history that has the newest first.
 * A new gray content takes the place of the formal one for its clients. A creation has nothing before it.
 */
export function lastDifferent(history: Version[], version: Version): Version | undefined {
  let at = version;
  for (const other of history) {
    const precedes = at.replaces
      ? other.revision === at.replaces
      : at.gray && other.revision < at.revision && !other.gray;
    if (!precedes) continue;
    if (other.deleted) return undefined;
    if (!isRepeat(version, other)) return other;
    at = other;
  }
  return undefined;
}

const attributes = ['md5', 'type', 'appName', 'description', 'tags', 'use', 'effect', 'schema'] as const;

const isRepeat = (a: Version, b: Version) => attributes.every((name) => a[name] === b[name]);
