// Loaded on demand, with CodeMirror's merge view.
import { Button, Group, Modal, Radio, Stack } from '@mantine/core';
import { useMemo, useState } from 'react';
import { hasStatus } from '../../api/client';
import { readConfig, readRevision, useSnapshot, type ConfigKey, type Version } from '../../api/configs';
import { closeDialog } from '../../change/ChangeDialog';
import { Diff } from '../../editor/Diff';
import { Layout } from '../../editor/lines';
import { isOverlap, merge, resolve, type Choice, type Overlap, type Range } from '../../editor/overlaps';
import { useSecrets, type Secrets } from '../../editor/secrets';
import { SecretsButton } from '../../editor/SecretsButton';
import { SideBySide, type Side } from '../../editor/SideBySide';
import { translator } from '../../i18n';
import { formatCount } from '../../i18n/format';
import zh from '../../i18n/zh/merge';
import { Loaded, Loading, Notice } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import { conflictOf, type Edit } from './edits';
import { authorOf, revisionLabel } from './words';

const t = translator(zh);

const choices = { theirs: 'Keep theirs', mine: 'Keep mine', both: 'Keep both' } as const;
const contextLines = 2;
/** Each has two editors. */
const overlapsAtOnce = 10;

export interface MergeProps {
  name: ConfigKey;
  gray: string;
  mine: Edit;
  /** complete says that no line of the user's was given up. */
  onMerged: (merged: Edit, complete: boolean) => void;
  /** Returns to the dialog that has led here. */
  onCancel?: () => void;
}

async function readBase(name: ConfigKey, revision: number) {
  if (revision <= 0) return undefined;
  try {
    return (await readRevision(name, revision)).content;
  } catch (error) {
    if (hasStatus(error, 404)) return undefined; // the history has lost it
    throw error;
  }
}

async function readTexts(name: ConfigKey, gray: string, mine: Edit) {
  const conflict = conflictOf(mine, (await readConfig(name, gray)).summary, gray);
  if (!conflict?.theirs)
    throw new Error(t('Nothing is left to merge with. Close this dialog, and review your text again.'));
  const { field, theirs: version } = conflict;
  const [base, theirs] = await Promise.all([readBase(name, conflict.base), readRevision(name, version.revision)]);
  return { base, theirs: theirs.content, version, rebased: { ...mine, [field]: version.revision } };
}

/** Brings what somebody else has published into an edit. It writes nothing. */
export function Merge({ name, gray, mine, onMerged, onCancel = closeDialog }: MergeProps) {
  const texts = useSnapshot(['merge', name, gray], () => readTexts(name, gray, mine));
  const n = texts.data?.version.revision;
  const title = (
    <b>
      {n ? t('Merge with revision {n}', { n }) : t('Merge')} · <UserText text={name.dataId} max={200} />
    </b>
  );
  return (
    <Modal opened onClose={onCancel} title={title} size={960} closeButtonProps={{ 'aria-label': t('Close') }}>
      <Loaded query={texts}>
        {(loaded) => <Choices group={name.group} {...loaded} onMerged={onMerged} onCancel={onCancel} />}
      </Loaded>
    </Modal>
  );
}

type ChoicesProps = Awaited<ReturnType<typeof readTexts>> &
  Pick<MergeProps, 'onMerged' | 'onCancel'> & { group: string };

function Choices({ group, base, theirs, version, rebased, onMerged, onCancel }: ChoicesProps) {
  const { layout, own, parts } = useMemo(() => {
    const layout = new Layout(theirs);
    const own = new Layout(rebased.content).lines;
    return { layout, own, parts: merge(base === undefined ? base : new Layout(base).lines, layout.lines, own) };
  }, [base, theirs, rebased]);
  const overlaps = parts.filter(isOverlap);
  const [chosen, setChosen] = useState(new Map<Overlap, Choice>());
  const choose = (some: Overlap[], choice: Choice) =>
    setChosen(new Map([...chosen, ...some.map((overlap) => [overlap, choice] as const)]));
  const open = overlaps.filter((overlap) => !chosen.has(overlap));
  const [shown, setShown] = useState(overlapsAtOnce);
  const [revealed, setRevealed] = useState(false);
  const inTheirs = useSecrets(theirs, [group]);
  const inMine = useSecrets(rebased.content, [group]);
  if (!inTheirs || !inMine) return <Loading />;

  const hasSecrets = overlaps.some(({ theirs, mine }) => hasSecret(inTheirs, theirs) || hasSecret(inMine, mine));
  const content =
    open.length > 0 ? undefined : layout.spell(resolve(parts, layout.lines, own, (one) => chosen.get(one)!));
  const user = authorOf(version);
  const keep = () => onMerged({ ...rebased, content: content! }, ![...chosen.values()].includes('theirs'));
  return (
    <Stack>
      <Notice tone={open.length > 0 ? 'warn' : 'plain'}>{summaryOf(base !== undefined, overlaps.length, user)}</Notice>
      {hasSecrets && <SecretsButton size="xs" revealed={revealed} onChange={setRevealed} />}
      {overlaps.slice(0, shown).map((overlap, i) => (
        <Radio.Group
          key={i}
          label={t('Overlap {n} of {total}', { n: i + 1, total: overlaps.length })}
          value={chosen.get(overlap) ?? null}
          onChange={(choice) => choose([overlap], choice)}
        >
          <Sides {...{ overlap, version, inTheirs, inMine, revealed }} />
          <Group mt="xs">
            {Object.entries(choices).map(([value, label]) => (
              <Radio key={value} value={value} label={t(label)} />
            ))}
          </Group>
        </Radio.Group>
      ))}
      {overlaps.length > shown && (
        <Button size="xs" variant="default" onClick={() => setShown(shown + overlapsAtOnce)}>
          {t('Show more overlaps')}
        </Button>
      )}
      {overlaps.length > 1 && (
        <Group gap="xs">
          <Hint>{t('For all that are open:')}</Hint>
          {(['theirs', 'mine'] as const).map((choice) => (
            <Button key={choice} size="xs" variant="default" onClick={() => choose(open, choice)}>
              {t(choices[choice])}
            </Button>
          ))}
        </Group>
      )}
      {content !== undefined && (
        <Diff
          groups={[group]}
          before={theirs}
          after={content}
          beforeLabel={revisionLabel(version)}
          afterLabel={t('Merged text')}
        />
      )}
      <Group justify="end" gap="xs">
        <Hint>{t('This publishes nothing yet.')}</Hint>
        <Button variant="default" onClick={onCancel}>
          {t('Cancel')}
        </Button>
        <Button disabled={content === undefined} onClick={keep}>
          {t('Use the merged text')}
        </Button>
      </Group>
    </Stack>
  );
}

const hasSecret = ({ spans }: Secrets, range: Range) => spans.slice(...range).some((line) => line.length > 0);

function summaryOf(knowsBase: boolean, overlaps: number, user: string) {
  if (overlaps === 0) return t('You and {user} changed different lines, so both changes are kept.', { user });
  if (!knowsBase) return t('The text that you began with is not known, so each difference needs a choice.');
  return t('Places that you and {user} both changed: {n}. Choose what to keep there. All other changes are kept.', {
    user,
    n: formatCount(overlaps),
  });
}

interface SidesProps {
  overlap: Overlap;
  version: Version;
  inTheirs: Secrets;
  inMine: Secrets;
  revealed: boolean;
}

/** Both versions of an overlap, between those of the lines around it that they share. The secrets of these stay masked. */
function Sides({ overlap, version, inTheirs, inMine, revealed }: SidesProps) {
  const sides = useMemo((): [Side, Side] => {
    const theirs = inTheirs.content.split('\n');
    const mine = inMine.content.split('\n');
    const shared = (a: number, b: number, step: number) => {
      let n = 0;
      while (n < contextLines && theirs[a + n * step] !== undefined && theirs[a + n * step] === mine[b + n * step]) n++;
      return n;
    };
    const above = shared(overlap.theirs[0] - 1, overlap.mine[0] - 1, -1);
    const below = shared(overlap.theirs[1], overlap.mine[1], 1);
    const side = (label: string, lines: string[], { spans }: Secrets, [from, to]: Range): Side => {
      const isRevealed = (i: number) => revealed && i >= above && i < above + to - from;
      const secrets = spans.slice(from - above, to + below).map((line, i) => (isRevealed(i) ? [] : line));
      return {
        label,
        lines: lines.slice(from - above, to + below),
        secrets,
        first: from - above + 1,
        changed: [above, above + to - from],
      };
    };
    const label = t('Theirs: revision {n}, by {user}', { n: version.revision, user: authorOf(version) });
    return [side(label, theirs, inTheirs, overlap.theirs), side(t('Your text'), mine, inMine, overlap.mine)];
  }, [overlap, version, inTheirs, inMine, revealed]);
  return <SideBySide sides={sides} />;
}
