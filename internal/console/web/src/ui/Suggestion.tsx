import { Anchor } from '@mantine/core';
import { useParam } from '../app/location';
import { t } from '../i18n';
import { maxName, UserText } from './text';

/** Offers a name in place of a search that found nothing. By default it becomes the page's search text. */
export function Suggestion({ name, onChoose }: { name?: string; onChoose?: (name: string) => void }) {
  const [, setText] = useParam('q');
  return (
    name && (
      <div className="text">
        {t('Did you mean')}{' '}
        <Anchor component="button" type="button" fw={500} onClick={() => (onChoose ?? setText)(name)}>
          <UserText text={name} max={maxName} />
        </Anchor>
        {t('?')}
      </div>
    )
  );
}
