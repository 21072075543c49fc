import { keepPreviousData, useQuery } from '@tanstack/react-query';
import type { MethodResponse } from 'openapi-fetch';
import { api, bodyOf, withQuery, type Schemas } from './client';
import { maxRows, queryClient, requestDeadline, useOutcome } from './queries';

export type ConfigKey = Pick<Schemas['Config'], 'namespace' | 'group' | 'dataId'>;
export type Version = Schemas['ConfigVersion'];
export type ConfigEvent = Schemas['ConfigChangeEntry'];
export type ListenedConfig = MethodResponse<typeof api, 'get', '/configs/listeners'>['items'][number];

export const configKey = ({ namespace, group, dataId }: ConfigKey) => ({ namespace, group, dataId });

/** Whether the caller may publish or draft a change of a configuration. */
export const mayChange = ({ writable, draftable }: Schemas['ConfigSummary']) => Boolean(writable || draftable);

export interface ConfigState {
  /** Newest first; empty for a key that holds nothing. */
  history: Version[];
  summary?: Schemas['ConfigSummary'];
  /** The formal or gray content that was asked for, if it exists. */
  live?: Schemas['Config'];
}

export const readRevision = (key: ConfigKey, revision: number) =>
  bodyOf(api.GET('/config', withQuery({ ...key, revision })));

export async function readHistory(key: ConfigKey) {
  const options = { ...withQuery({ ...key, limit: maxRows }), signal: requestDeadline() };
  return (await bodyOf(api.GET('/config/history', options))).items;
}

/** The drafts that wait in a namespace, or in all, or else those that have been decided. No acknowledged write is missing. */
export async function readDrafts(namespace: string, decided?: true) {
  const query = { namespace, decided, limit: maxRows, consistency: 'linearizable' as const };
  return (await bodyOf(api.GET('/configs/drafts', { ...withQuery(query), signal: requestDeadline() }))).items;
}

/** The present version of a gray content, or for '' of the formal one. */
export const versionOf = (summary: Schemas['ConfigSummary'] | undefined, gray: string) =>
  gray ? summary?.grays?.find((version) => version.gray?.name === gray) : summary?.formal;

/** Reads a configuration, also a deleted one. A text, which may be large, is read only if the history has moved. */
export async function readConfig(key: ConfigKey, gray: string, known?: ConfigState): Promise<ConfigState> {
  const history = await readHistory(key);
  if (known && known.history[0]?.revision === history[0]?.revision) return known;
  const newest = history.find(({ deleted }) => !deleted);
  if (!newest) return { history };
  const summary = await readRevision(key, newest.revision);
  const revision = versionOf(summary, gray)?.revision;
  if (!revision) return { history, summary };
  return { history, summary, live: revision === newest.revision ? summary : await readRevision(key, revision) };
}

/** A configuration, kept current. */
export function useConfig(key: ConfigKey, gray: string) {
  const queryKey = ['config', key, gray];
  const queryFn = () => readConfig(key, gray, queryClient.getQueryData<ConfigState>(queryKey));
  const { data, error } = useQuery({ queryKey, queryFn });
  return useOutcome({ data, error });
}

/**
 * Reads once, for a dialog: its change applies to what it shows, whatever happens meanwhile.
 * With keep, the data of the last name stays while that of a new one loads.
 */
export function useSnapshot<T>(name: unknown[], queryFn: () => Promise<T>, { enabled = true, keep = false } = {}) {
  const once = { staleTime: 'static', refetchInterval: false, gcTime: 0 } as const;
  return useQuery({
    queryKey: ['snapshot', ...name],
    queryFn,
    enabled,
    placeholderData: keep ? keepPreviousData : undefined,
    ...once,
  });
}
