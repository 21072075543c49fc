import { Anchor, Stack } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../api/client';
import { draftLink } from '../app/location';
import type { Report } from '../change/announce';
import { t } from '../i18n';
import { formatCount } from '../i18n/format';
import { Place } from '../ui/registry';
import { maxName, UserText } from '../ui/text';
import type { Entry } from './planner';
import { outcomes, stayOf } from './words';

export const reportOfDraft = (draft: Schemas['ConfigDraft']): Report => ({
  text: (
    <Anchor component={Link} href={draftLink(draft)} inherit>
      {t('Draft {id} waits for an approval. Nothing is published.', { id: draft.id })}
    </Anchor>
  ),
});

/** What a commit really did, with every entry that it left out and every gray content that stays. */
export function reportOf(entries: Entry[]): Report {
  const counts = Object.entries(outcomes).flatMap(([outcome, { done }]) => {
    const n = entries.filter((entry) => entry.outcome === outcome).length;
    return n > 0 ? `${t(done)}: ${formatCount(n)}` : [];
  });
  const only = entries.length === 1 ? entries[0]?.step : undefined;
  const exceptions = entries.flatMap(({ name, outcome, reason, step }) =>
    outcome === 'skipped' || outcome === 'refused'
      ? `${name}: ${reason ?? t('not overwritten')}`
      : (step?.stays ?? []).map((stay) => (only ? '' : `${name}: `) + stayOf(stay, false)),
  );
  const text = (
    <Stack gap={4} mah="30dvh" tabIndex={exceptions.length > 3 ? 0 : undefined} style={{ overflowY: 'auto' }}>
      {only ? (
        <span>
          <Place of={only} /> / <UserText text={only.dataId} />: {t(outcomes[only.outcome].done)}
        </span>
      ) : (
        counts.join(' · ')
      )}
      {exceptions.map((exception, i) => (
        <UserText key={i} text={exception} max={maxName} />
      ))}
    </Stack>
  );
  return { text, partly: exceptions.length > 0 };
}
