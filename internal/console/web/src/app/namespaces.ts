import { useEffect } from 'react';
import { prefix } from '../api/paths';
import { maxRows, useApi } from '../api/queries';
import { defaultNamespace, useIsAboutOne, useParam, useSetParams } from './location';

/** The namespaces that the caller may read, wholly or in part; undefined while they load. */
export const useNamespaces = () => useApi('/namespaces', { limit: maxRows }).data?.items;

/** Undefined unless a link writes the namespace. */
export const useMirror = (namespace: string) => useNamespaces()?.find(({ id }) => id === namespace)?.mirror;

/** Returns the function that spells a namespace for people: its name with the id beside it. */
export function useNamespaceLabel() {
  const namespaces = useNamespaces();
  return (id: string) => {
    const name = namespaces?.find((namespace) => namespace.id === id)?.name;
    return name && name !== id ? `${name} (${id})` : id;
  };
}

const storageKey = 'rollcall-namespace';

/** The namespace of the last visit, until it is opened again. Only the bare address resumes; a link means what it says. */
let resumed = location.pathname + location.search === `${prefix}/ui/` ? localStorage.getItem(storageKey) : null;

/**
 * Returns to the namespace of the last visit. Moves an account that may not read the default namespace to one that it
 * may read. A link to something with a name stays as it is: the same name in another namespace is another one.
 */
export function useReadableNamespace() {
  const [namespace] = useParam('namespace');
  const [scope] = useParam('in');
  const setParams = useSetParams();
  const named = useIsAboutOne();
  const loaded = useNamespaces();
  const readable = loaded ?? [];
  const lost = namespace === defaultNamespace && !named && !readable.some(({ id }) => id === namespace);
  const home = lost
    ? (readable.find(({ services }) => services > 0) ?? readable.find(({ configs }) => configs > 0) ?? readable[0])?.id
    : undefined;
  useEffect(() => {
    if (!loaded) return;
    const last = namespace === defaultNamespace && !named && readable.find(({ id }) => id === resumed);
    const wanted = last ? last.id : home;
    resumed = null;
    if (wanted) setParams({ namespace: wanted, in: scope === defaultNamespace ? wanted : scope });
    else if (document.hasFocus()) localStorage.setItem(storageKey, namespace);
  });
}
