import { NativeSelect } from '@mantine/core';
import { slowPollMs, useApi } from '../../api/queries';
import { useParam } from '../../app/location';
import { t } from '../../i18n';
import { revealControls } from '../../i18n/format';

/** Unlike the group of other pages, this one may be left open, so it has a parameter of its own. */
export function GroupFilter(scope: { namespace: string; deleted: boolean }) {
  const [chosen, setChosen] = useParam('inGroup');
  const groups = useApi('/configs', { ...scope, groups: true, limit: 1 }, slowPollMs).data?.groups ?? [];
  const values = [...new Set(['', ...groups, chosen])];
  return (
    <NativeSelect
      maw="min(100%, 260px)"
      aria-label={t('Group')}
      data={values.map((value) => ({ value, label: revealControls(value) || t('All groups') }))}
      value={chosen}
      onChange={({ target }) => setChosen(target.value)}
    />
  );
}
