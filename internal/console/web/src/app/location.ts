// The URL holds all view state, so that every view can be shared. Names are query parameters: a path
// could not carry a service named "..".
import { useLocation } from 'wouter';
import { useSearch } from 'wouter/use-browser-location';
import type { ConfigKey } from '../api/configs';

export const defaultNamespace = 'public';
export const defaultGroup = 'DEFAULT_GROUP';

export interface ServiceKey {
  namespace: string;
  group: string;
  service: string;
}

const defaults: Record<string, string> = { namespace: defaultNamespace, group: defaultGroup };

/** Builds a link within the console, without empty and default parameters. */
export function link(path: string, params: Record<string, string | number | undefined>): string {
  const query = new URLSearchParams();
  for (const [name, value = ''] of Object.entries(params)) {
    if (value !== '' && value !== defaults[name]) query.set(name, String(value));
  }
  return query.size > 0 ? `${path}?${query}` : path;
}

export const serviceKey = ({ namespace, group, service }: ServiceKey) => ({ namespace, group, service });

export const serviceLink = (key: ServiceKey) => link('/service', { ...serviceKey(key) });

export type ServiceTab = 'instances' | 'consumers' | 'dependencies' | 'timeline';

export const serviceTabLink = (key: ServiceKey, tab?: ServiceTab) => link('/service', { ...serviceKey(key), tab });

export const applicationLink = ({ namespace, name }: { namespace: string; name: string }) =>
  link('/application', { namespace, name });

export const aiLink = (
  { namespace, kind, name }: { namespace: string; kind: string; name: string },
  version?: string,
) => link('/ai', { namespace, kind, name, version });

export const configLink = ({ namespace, group, dataId }: ConfigKey, gray?: string) =>
  link('/config', { namespace, group, dataId, gray });

/** The configurations of one write, which a list of changes shows as one row. */
export const writeLink = ({ namespace, time }: { namespace?: string; time: string }) =>
  link('/changes', { namespace, in: namespace, kind: 'config', write: time });

/** Asks about a consumer with gRPC. A link that names a service and no protocol means HTTP. */
export const explainLink = (key: ServiceKey) => link('/explain', { ...key, protocol: 'v2' });

export const draftLink = ({ namespace, id }: { namespace: string; id: number }) =>
  link('/configs', { namespace, draft: id });

/** Returns the function that changes some query parameters. It replaces the history entry. */
export function useSetParams() {
  const [, navigate] = useLocation();
  return (params: Record<string, string>) => {
    const present = Object.fromEntries(new URLSearchParams(location.search));
    navigate(link(`~${location.pathname}`, { ...present, ...params }), { replace: true });
  };
}

/** One query parameter as state. */
export function useParam(name: string): [string, (value: string) => void] {
  const setParams = useSetParams();
  // wouter's own useSearch decodes the query once more, which damages names that contain a percent sign.
  const search = useSearch();
  return [new URLSearchParams(search).get(name) ?? defaults[name] ?? '', (value) => setParams({ [name]: value })];
}

/** Whether the URL names a service, a configuration, an application, an MCP server or an agent. */
export const useIsAboutOne = () => [useParam('service'), useParam('dataId'), useParam('name')].some(([value]) => value);

/** Like link, for a page that does not depend on the namespace: the menu there leads back to the present one. */
export function useLink(): typeof link {
  const [namespace] = useParam('namespace');
  return (path, params) => link(path, { namespace, ...params });
}

export function useServiceKey(): ServiceKey {
  return { namespace: useParam('namespace')[0], group: useParam('group')[0], service: useParam('service')[0] };
}
