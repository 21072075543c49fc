import { Anchor } from '@mantine/core';
import { noteNavigation } from '../../app/focus';
import { formatTime } from '../../i18n/format';
import { Notice } from '../../ui/status';
import { t } from '../words';

/** The exclusive end of a search that is to include a time. Searches count in milliseconds. */
export const justAfter = (time: string) => new Date(Date.parse(time) + 1).toISOString();

/** Says that a list shows the rows of one write, and leads back to all. */
export function OneWrite({ time, onLeave }: { time: string; onLeave: () => void }) {
  const leave = () => {
    onLeave();
    noteNavigation(); // the button goes away
  };
  return (
    <Notice tone="plain">
      {t('These are the changes of {time}.', { time: formatTime(time) })}{' '}
      <Anchor component="button" type="button" underline="always" onClick={leave}>
        {t('Show all changes')}
      </Anchor>
    </Notice>
  );
}
