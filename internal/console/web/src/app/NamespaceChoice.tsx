import { useLocation } from 'wouter';
import { t } from '../i18n';
import { NamespaceSelect } from '../ui/filters';
import { link, useIsAboutOne, useSetParams } from './location';
import { isScoped, spansAll, useChosenNamespace, useSectionPath, useSections } from './routes';

/** The header's choice of a namespace. A list keeps its filters, and the page of one object gives way to its list. A page about all namespaces gives way to the first list. */
export function NamespaceChoice() {
  const [here, navigate] = useLocation();
  const section = useSectionPath();
  const setParams = useSetParams();
  // Explain names a service too, but its question can be asked of any namespace.
  const leaves = useIsAboutOne() && here !== '/explain';
  const firstList = useSections().find(({ path }) => !spansAll(path))?.path;
  const chosen = useChosenNamespace();
  const choose = (namespace: string) => {
    if (!namespace) return setParams({ in: '' });
    if (spansAll(here) && firstList) return navigate(link(firstList, { namespace }));
    if (leaves) return navigate(link(section, { namespace, in: isScoped(section) ? namespace : '' }));
    setParams({ namespace, in: isScoped(here) ? namespace : '', inGroup: '', write: '' });
  };
  return (
    <NamespaceSelect
      className="namespace-choice"
      size="xs"
      label={t('Namespace')}
      offersAll={isScoped(here) || spansAll(here)}
      value={spansAll(here) ? '' : chosen}
      onChange={({ target }) => choose(target.value)}
    />
  );
}
