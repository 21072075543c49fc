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

export const draftLink = ({ namespace, id }: { namespace: string; id: number }) =>
  link('/configs', { namespace, draft: id });

/** One query parameter as state. Setting it replaces the history entry. */
export function useParam(name: string): [string, (value: string) => void] {
  const [, navigate] = useLocation();
  // wouter's own useSearch decodes the query once more, which damages names that contain a percent sign.
  const search = useSearch();
  const set = (value: string) =>
    navigate(
      link(`~${location.pathname}`, { ...Object.fromEntries(new URLSearchParams(location.search)), [name]: value }),
      { replace: true },
    );
  return [new URLSearchParams(search).get(name) ?? defaults[name] ?? '', set];
}

/** Like link, for a page that does not depend on the namespace: the menu there leads back to the present one. */
export function useLink(): typeof link {
  const [namespace] = useParam('namespace');
  return (path, params) => link(path, { namespace, ...params });
}

export function useServiceKey(): ServiceKey {
  return { namespace: useParam('namespace')[0], group: useParam('group')[0], service: useParam('service')[0] };
}
