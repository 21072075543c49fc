import { Button, Group } from '@mantine/core';
import { createContext, use, useEffect, useMemo, useRef, useState } from 'react';
import { t } from '../i18n';
import { formatCount, revealControls } from '../i18n/format';
import { Empty } from '../ui/layout';
import { Loading, Notice } from '../ui/status';
import { useRealCopies } from './copying';
import { bom, compareLines, endNames, linesWithEnds, type Run } from './lines';
import { masked, useSecrets, type Secrets, type Span } from './secrets';
import { SecretsButton } from './SecretsButton';
import './editor.css';

const contextLines = 3;
const rowsAtOnce = 500;
/** Characters shown of the unchanged parts of a long line. */
const contextCharacters = 200;

interface Row {
  kind: Run['kind'] | 'gap';
  text: string;
  before?: number;
  after?: number;
  /** The line that this one replaces, or is replaced by. */
  other?: string;
  secrets?: Span[];
  otherSecrets?: Span[];
  /** The two differ in a masked value. */
  secretChanged?: boolean;
}

/** A diff shows the byte order mark, which moves the secrets of the first line. */
function spansOf(text: string, { spans }: Secrets) {
  const shift = Number(text.startsWith(bom));
  return spans.map((line, i) => (i ? line : line.map(([from, to]): Span => [from + shift, to + shift])));
}

function rowsOf(older: string, newer: string, inOlder: Secrets, inNewer: Secrets): Row[] {
  const runs = compareLines(linesWithEnds(older), linesWithEnds(newer));
  const [oldSecrets, newSecrets] = [spansOf(older, inOlder), spansOf(newer, inNewer)];
  const rows: Row[] = [];
  let before = 0;
  let after = 0;
  runs.forEach(({ kind, lines }, r) => {
    const neighbor = runs[kind === 'removed' ? r + 1 : r - 1];
    const others = kind !== 'same' && neighbor?.kind !== 'same' ? neighbor?.lines : undefined;
    const from = r === 0 ? 0 : contextLines;
    const to = lines.length - (r === runs.length - 1 ? 0 : contextLines);
    // Where the run's counterpart starts in the other text.
    const otherStart = kind === 'removed' ? after : before - (others?.length ?? 0);
    lines.forEach((text, i) => {
      const numbers = {
        before: kind === 'added' ? undefined : ++before,
        after: kind === 'removed' ? undefined : ++after,
      };
      const sides = [oldSecrets[(numbers.before ?? 0) - 1], newSecrets[(numbers.after ?? 0) - 1]];
      const secrets = sides.find((spans) => spans?.length);
      const otherSecrets = (kind === 'removed' ? newSecrets : oldSecrets)[otherStart + i];
      if (kind !== 'same' || i < from || i >= to)
        rows.push({ kind, text, other: others?.[i], secrets, otherSecrets, ...numbers });
      else if (i === from) rows.push({ kind: 'gap', text: t('Unchanged lines: {n}', { n: formatCount(to - from) }) });
    });
  });
  return rows;
}

const split = (line: string) => {
  const body = line.replace(/\r?\n$|\r$/, '');
  return { body, end: line.slice(body.length) };
};

/** Masks a row after the comparison, so a line whose secret changed is still a changed line. */
function withMasks(row: Row): Row {
  const { text, other, secrets = [], otherSecrets = [] } = row;
  if (other === undefined) return { ...row, text: masked(text, secrets) };
  const hidden = (line: string, spans: Span[]) => spans.map((span) => line.slice(...span)).join('\n');
  const secretChanged = secrets.length > 0 && hidden(text, secrets) !== hidden(other, otherSecrets);
  return { ...row, text: masked(text, secrets), other: masked(other, otherSecrets), secretChanged };
}

const hidesChange = ({ kind, secrets }: Row) => kind !== 'same' && secrets !== undefined;

/** Tells the dialog around a diff how many of its changed lines are masked. */
export const MaskedLines = createContext<(count: number) => void>(() => {});

const startOf = (text: string) => (text.length > contextCharacters ? `${text.slice(0, contextCharacters)}…` : text);
const endOf = (text: string) => (text.length > contextCharacters ? `…${text.slice(-contextCharacters)}` : text);

/** A line with the part marked in which it differs from its counterpart, be it only the line end. */
function Line({ kind, text, other, secretChanged }: Row) {
  const { body, end } = split(text);
  if (other === undefined) return revealControls(kind === 'same' ? startOf(body) : body);
  const [own, theirs] = [[...body], [...split(other).body]];
  const shorter = Math.min(own.length, theirs.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && own[head] === theirs[head]) head++;
  while (head + tail < shorter && own.at(-1 - tail) === theirs.at(-1 - tail)) tail++;
  const part = (from: number, to?: number) => own.slice(from, to).join('');
  return (
    <>
      {revealControls(endOf(part(0, head)))}
      <mark>{revealControls(part(head, own.length - tail))}</mark>
      {revealControls(startOf(part(own.length - tail)))}
      {secretChanged && <mark className="control"> ‹{t('secret differs')}›</mark>}
      {end !== split(other).end && <mark className="control"> ‹{endNames[end] ?? t('no line end')}›</mark>}
    </>
  );
}

const signs = { same: '', gap: '', removed: '−', added: '+' };

interface Props {
  /** The groups of the configurations. */
  groups: string[];
  before: string;
  after: string;
  beforeLabel: string;
  afterLabel: string;
}

/** The lines in which two texts differ. The secrets of unchanged lines always stay masked. */
export function Diff({ groups, before, after, beforeLabel, afterLabel }: Props) {
  const inBefore = useSecrets(before, groups);
  const inAfter = useSecrets(after, groups);
  const rows = useMemo(
    () => inBefore && inAfter && rowsOf(before, after, inBefore, inAfter),
    [before, after, inBefore, inAfter],
  );
  const [shown, setShown] = useState(rowsAtOnce);
  const [revealed, setRevealed] = useState(false);
  const report = use(MaskedLines);
  const maskedLines = rows?.filter(hidesChange).length ?? 0;
  useEffect(() => {
    report(revealed ? 0 : maskedLines);
    return () => report(0);
  }, [report, revealed, maskedLines]);
  const isRevealed = (row: Row) => revealed && hidesChange(row);
  const list = useRef<HTMLDivElement>(null);
  const refused = useRealCopies(list, (i) => {
    const row = rows?.[i];
    if (!row || row.kind === 'gap' || i >= shown) return undefined;
    return { text: row.text, masked: row.secrets !== undefined && !isRevealed(row) };
  });
  if (!rows) return <Loading />;
  const count = (kind: Row['kind']) => formatCount(rows.filter((row) => row.kind === kind).length);
  return (
    <div className="diff" role="group" aria-label={t('Differences')}>
      <Group className="legend" gap="4px 20px">
        <span data-tone="bad">{`− ${beforeLabel} (${count('removed')})`}</span>
        <span data-tone="good">{`+ ${afterLabel} (${count('added')})`}</span>
        {maskedLines > 0 && <SecretsButton size="compact-xs" revealed={revealed} onChange={setRevealed} />}
      </Group>
      {refused && (
        <Notice tone="bad">
          {t(
            'Nothing was copied, because the selection has a masked secret. “Show secrets” reveals those of changed lines.',
          )}
        </Notice>
      )}
      {before === after ? (
        <Empty>{t('The contents are equal.')}</Empty>
      ) : (
        <div ref={list} className="lines" tabIndex={0}>
          {rows.slice(0, shown).map((row, i) => (
            <div key={i} data-kind={row.kind}>
              <span>{row.before}</span>
              <span>{row.after}</span>
              <span>{signs[row.kind]}</span>
              <code>
                <Line {...(isRevealed(row) ? row : withMasks(row))} />
              </code>
            </div>
          ))}
          {rows.length > shown && (
            <Button m="xs" size="xs" variant="default" onClick={() => setShown(shown * 4)}>
              {t('Show more of {n} lines', { n: formatCount(rows.length) })}
            </Button>
          )}
        </div>
      )}
    </div>
  );
}
