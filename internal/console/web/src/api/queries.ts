import { keepPreviousData, QueryClient, useQuery } from '@tanstack/react-query';
import type { ClientPathsWithMethod, MethodResponse } from 'openapi-fetch';
import { useState } from 'react';
import { api, bodyOf, withQuery, type Routes } from './client';

/** Beats, members and accounts are not in the watch stream, so visible queries are also polled. */
const pollMs = 3000;
/** For the routes that walk all subscriptions or instances. */
export const slowPollMs = 15_000;
const timeoutMs = 10_000;

/** The most rows that a table loads. */
export const maxRows = 1000;

export const queryClient = new QueryClient({
  defaultOptions: {
    // networkMode: a browser calls itself offline while it can still reach a node on localhost.
    queries: { refetchInterval: pollMs, retry: false, gcTime: 30_000, networkMode: 'always' },
    mutations: { gcTime: 0, networkMode: 'always' },
  },
});

export type ReadPath = ClientPathsWithMethod<typeof api, 'get'>;

export type QueryOf<Path extends ReadPath> = NonNullable<Routes[Path]['get']['parameters']['query']>;

export const requestDeadline = () => AbortSignal.timeout(timeoutMs);

/** The options of a query that is polled. The watch does not hurry a slow one. */
export const pace = (everyMs = pollMs) => ({ refetchInterval: everyMs, meta: { slow: everyMs === slowPollMs } });

/** Reads a route and keeps the answer current. The last answer stays while one for other parameters loads. */
export function useApi<Path extends ReadPath>(path: Path, query?: QueryOf<Path>, everyMs = pollMs) {
  const result = useQuery({
    queryKey: [path, query],
    queryFn: () => {
      // The signature ties query to path; the compiler cannot follow that through the client's generics.
      const options = { ...withQuery(query ?? {}), signal: requestDeadline() };
      return bodyOf<unknown>(api.GET(path as ReadPath, options as never));
    },
    ...pace(everyMs),
    placeholderData: keepPreviousData,
  });
  const data = result.data as MethodResponse<typeof api, 'get', Path> | undefined;
  return { ...useOutcome({ error: result.error, data }), answered: result.isFetched };
}

/** Keeps the error of a query that has no data while it is polled again; the library would clear it. */
export function useOutcome<T>({ data, error }: { data: T | undefined; error: Error | null }) {
  const [shown, setShown] = useState(error);
  const next = error ?? (data === undefined ? shown : null);
  if (next !== shown) setShown(next);
  return { data, error: next };
}

/** Reads everything on the page again. */
export const refresh = () => queryClient.invalidateQueries();

const watchedRoutes: unknown[] = ['/services', '/service', '/instances', '/events', '/explain'] satisfies ReadPath[];

/** Reads again what a watch event can have changed. */
export const refreshWatched = () =>
  queryClient.invalidateQueries({
    predicate: ({ queryKey, meta }) => watchedRoutes.includes(queryKey[0]) && !meta?.slow,
  });
