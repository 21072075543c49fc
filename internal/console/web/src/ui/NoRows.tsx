import { Anchor } from '@mantine/core';
import type { ReactNode } from 'react';
import { noteNavigation } from '../app/focus';
import { useParam } from '../app/location';
import { t } from '../i18n';

/** Stands in a list without rows. Its children say what to do first, unless a filter may be hiding the rows. */
export function NoRows({ filtered, children }: { filtered?: unknown; children: ReactNode }) {
  return (
    <>
      <div>{filtered ? t('Nothing matches.') : children}</div>
      <AllNamespaces />
    </>
  );
}

/** Widens a list that the header has narrowed to one namespace. */
export function AllNamespaces() {
  const [scope, setScope] = useParam('in');
  const widen = () => {
    setScope('');
    noteNavigation(); // the button goes away
  };
  return (
    scope && (
      <Anchor component="button" type="button" underline="always" onClick={widen}>
        {t('Show all namespaces')}
      </Anchor>
    )
  );
}
