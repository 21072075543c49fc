import { NativeSelect, TextInput, type NativeSelectProps } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { Search } from 'lucide-react';
import { defaultNamespace, useParam } from '../app/location';
import { useNamespaceLabel, useNamespaces } from '../app/namespaces';
import { t, type Message } from '../i18n';
import { revealControls } from '../i18n/format';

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

/** For a search that costs the server much. */
export const useSlowSearchText = (name: string) => useDebouncedValue(useParam(name)[0].trim(), 400)[0];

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

/** A choice among the namespaces that the caller may read, by name. The value is an id, or '' for all. */
export function NamespaceSelect({
  value,
  offersAll,
  ...rest
}: NativeSelectProps & { value: string; offersAll?: boolean }) {
  const label = useNamespaceLabel();
  const known = useNamespaces()?.map(({ id }) => id);
  const ids = new Set([...(known ?? []), value]);
  const labelOf = (id: string) => (!known || known.includes(id) ? label(id) : t('{name} (unknown)', { name: id }));
  if (offersAll) ids.delete('');
  const data = [...ids]
    .map((id) => ({ value: id, label: revealControls(labelOf(id)) }))
    .sort(
      (a, b) =>
        Number(b.value === defaultNamespace) - Number(a.value === defaultNamespace) || a.label.localeCompare(b.label),
    );
  if (offersAll) data.unshift({ value: '', label: t('All namespaces') });
  return <NativeSelect data={data} value={value} {...rest} />;
}

/** A time as a parameter of the URL. The field is in the browser's zone; the URL means the same in every zone. */
export function TimeFilter({ name, label }: { name: string; label: string }) {
  const [, setTime] = useParam(name);
  const time = useTime(name);
  const local =
    time && new Date(Date.parse(time) - new Date(time).getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
  return (
    <TextInput
      type="datetime-local"
      max="9999-12-31T23:59"
      label={label}
      defaultValue={local}
      onChange={({ target }) => setTime(target.value && new Date(target.value).toISOString())}
    />
  );
}

/** The time of a TimeFilter in RFC 3339, or ''. */
export function useTime(name: string) {
  const time = Date.parse(useParam(name)[0]);
  return Number.isNaN(time) ? '' : new Date(time).toISOString();
}
