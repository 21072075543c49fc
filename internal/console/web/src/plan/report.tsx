import { Anchor, Stack } from '@mantine/core';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { Schemas } from '../api/client';
import { draftLink } from '../app/location';
import type { Report } from '../change/announce';
import { t } from '../i18n';
import { formatCount } from '../i18n/format';
import { Place } from '../ui/registry';
import { maxName, UserText } from '../ui/text';
import type { Entry } from './planner';
import type { Step } from './steps';
import { outcomes, stayOf } from './words';

const leftOut = ({ name, reason }: Entry) => `${name}: ${reason ?? t('not overwritten')}`;

function withExceptions(summary: ReactNode, exceptions: string[]): Report {
  const text = (
    <Stack gap={4} mah="30dvh" tabIndex={exceptions.length > 3 ? 0 : undefined} style={{ overflowY: 'auto' }}>
      {summary}
      {exceptions.map((exception, i) => (
        <UserText key={i} text={exception} max={maxName} />
      ))}
    </Stack>
  );
  return { text, partly: exceptions.length > 0 };
}

/** The link to a new draft, with every entry of the plan that it left out. */
export const reportOfDraft = (draft: Schemas['ConfigDraft'], planned: Entry[], chosen: Entry[]) =>
  withExceptions(
    <Anchor component={Link} href={draftLink(draft)} inherit>
      {t('Draft {id} waits for an approval. Nothing is published.', { id: draft.id })}
    </Anchor>,
    planned.filter((entry) => !chosen.includes(entry)).map(leftOut),
  );

function doneBy({ gray, outcome }: Step) {
  const done = t(outcomes[outcome].done);
  if (!gray) return done;
  if (outcome === 'deleted') return t('Gray release {name} ended', { name: gray.name });
  return `${t('Gray content {name}', { name: gray.name })} ${done}`;
}

/** What a commit really did, with every entry that it left out and every gray content that stays. */
export function reportOf(entries: Entry[]): Report {
  const counts = Object.entries(outcomes).flatMap(([outcome, { done }]) => {
    const n = entries.filter((entry) => entry.outcome === outcome).length;
    return n > 0 ? `${t(done)}: ${formatCount(n)}` : [];
  });
  const only = entries.length === 1 ? entries[0]?.step : undefined;
  const exceptions = entries.flatMap((entry) =>
    entry.outcome === 'skipped' || entry.outcome === 'refused'
      ? leftOut(entry)
      : (entry.step?.stays ?? []).map((stay) => (only ? '' : `${entry.name}: `) + stayOf(stay, false)),
  );
  const summary = only ? (
    <span>
      <Place of={only} /> / <UserText text={only.dataId} />: <UserText text={doneBy(only)} max={maxName} />
    </span>
  ) : (
    counts.join(' · ')
  );
  return withExceptions(summary, exceptions);
}
