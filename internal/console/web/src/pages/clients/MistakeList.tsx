import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { configLink } from '../../app/location';
import { language, t } from '../../i18n';
import { formatTime } from '../../i18n/format';
import { mistakeInChinese, noteInChinese } from '../../i18n/zh/mistakes';
import { HostAnchor } from '../../ui/anchors';
import { Panel } from '../../ui/layout';
import { Doubts } from '../../ui/problems';
import { Place } from '../../ui/registry';
import { Status } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';

/** Strangers can cause mistakes, so they get only a part of the page. */
const maxShown = 10;

function MistakeItem({ mistake }: { mistake: Schemas['Mistake'] }) {
  const { kind, address, via, app, namespace, last, nearMiss } = mistake;
  const { summary, advice } = language.get() === 'en' ? mistake : mistakeInChinese(mistake);
  const tone = kind === 'namespace_name' ? 'bad' : 'warn';
  const lack = kind === 'unwatched' ? t('not listening') : t('does not exist');
  return (
    <li data-tone={tone}>
      <Group gap="2px 10px" mb={3}>
        <Status tone={tone}>{kind === 'refused' ? t('refused') : lack}</Status>
        {app && <UserText text={app} />}
        <HostAnchor address={address} />
        {via && (
          <Hint>
            <UserText text={t('via {address}', { address: via })} />
          </Hint>
        )}
        <Hint>{namespace && <Place of={{ namespace, group: '' }} />}</Hint>
        <Box ml={{ sm: 'auto' }}>
          <Hint>{last && formatTime(last)}</Hint>
        </Box>
      </Group>
      <div className="sentence">
        <UserText text={summary} max={600} />
      </div>
      <Box className="text sentence" mt={2} c="dimmed">
        <UserText text={advice} max={600} />
      </Box>
      {nearMiss && (
        <Box className="text" c="dimmed">
          {t('Near miss:')}{' '}
          <Anchor component={Link} href={configLink(nearMiss)}>
            <UserText text={nearMiss.dataId} max={maxName} />
          </Anchor>{' '}
          (<Place of={nearMiss} />)
        </Box>
      )}
    </li>
  );
}

export function MistakeList({ items, notes = [] }: Schemas['Mistakes']) {
  const rest = items.length > maxShown && t('The first {n} are shown.', { n: maxShown });
  return (
    <>
      {items.length > 0 && (
        <Panel title={t('Mistakes of clients')} note={rest}>
          <ul className="rows problems">
            {items.slice(0, maxShown).map((mistake, i) => (
              <MistakeItem key={i} mistake={mistake} />
            ))}
          </ul>
        </Panel>
      )}
      <Doubts incomplete={language.get() === 'en' ? notes : notes.map(noteInChinese)} />
    </>
  );
}
