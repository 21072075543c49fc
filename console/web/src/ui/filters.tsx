import { NativeSelect, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { Search } from 'lucide-react';
import { maxRows, useApi } from '../api/queries';
import { useParam } from '../app/location';
import { t, type Message } from '../i18n';

/** A search field whose text is a parameter of the URL. */
export function SearchFilter({ name, label }: { name: string; label: string }) {
  const [text, setText] = useParam(name);
  return (
    <TextInput
      type="search"
      flex="1 1 200px"
      aria-label={label}
      placeholder={label}
      leftSection={<Search size={15} />}
      value={text}
      onChange={(event) => setText(event.target.value)}
    />
  );
}

/** The text of a SearchFilter once typing pauses. */
export const useSearchText = (name: string) => useDebouncedValue(useParam(name)[0].trim(), 150)[0];

export function HealthFilter({ choices }: { choices: readonly Message[] }) {
  const [health, setHealth] = useParam('health');
  const data = [{ value: '', label: t('Any health') }, ...choices.map((value) => ({ value, label: t(value) }))];
  return (
    <NativeSelect
      aria-label={t('Health')}
      data={data}
      value={health}
      onChange={(event) => setHealth(event.target.value)}
    />
  );
}

/** The choice of a HealthFilter. */
export function useHealth<Choice>(choices: readonly Choice[]) {
  const [health] = useParam('health');
  return choices.find((choice) => choice === health);
}

export function NamespaceFilter() {
  const [namespace, setNamespace] = useParam('namespace');
  const known = useApi('/namespaces', { limit: maxRows }).data?.items.map(({ id }) => id) ?? [];
  return (
    <NativeSelect
      w={170}
      aria-label={t('Namespace')}
      data={[...new Set([...known, namespace])]}
      value={namespace}
      onChange={(event) => setNamespace(event.target.value)}
    />
  );
}
