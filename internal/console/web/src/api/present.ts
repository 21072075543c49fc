import type { MethodResponse } from 'openapi-fetch';
import { api, bodyOf, hasStatus, withQuery } from './client';
import { requestDeadline, type QueryOf, type ReadPath } from './queries';

type Body<Path extends ReadPath> = MethodResponse<typeof api, 'get', Path>;
type Item<Path extends ReadPath> = Body<Path> extends { items: (infer One)[] } ? One : never;

/** Reads a route with all changes that any node has acknowledged. */
export function readNow<Path extends ReadPath>(path: Path, query?: QueryOf<Path>) {
  const options = { ...withQuery({ ...query, consistency: 'linearizable' }), signal: requestDeadline() };
  return bodyOf<unknown>(api.GET(path, options as never)) as Promise<Body<Path>>;
}

export const unlessAbsent = <T>(read: Promise<T>) =>
  read.catch((error: Error) => (hasStatus(error, 404) ? undefined : Promise.reject(error)));

/** Finds an item in any page of a list. */
export async function findNow<Path extends ReadPath>(
  path: Path,
  matches: (item: Item<Path>) => boolean,
  query?: QueryOf<Path>,
) {
  let cursor: string | undefined = '';
  while (cursor !== undefined) {
    const paged = { ...query, limit: 10_000, cursor } as QueryOf<Path>;
    const page = (await readNow(path, paged)) as { items: Item<Path>[]; next?: string };
    const found = page.items.find(matches);
    if (found) return found;
    cursor = page.next || undefined;
  }
}
