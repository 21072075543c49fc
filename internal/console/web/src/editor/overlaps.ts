// Merges two edits of one text by lines. CodeMirror's merge view only compares two texts.
import { compareLines } from './lines';

/** Lines of a text, from one index up to another. */
export type Range = [from: number, to: number];

/** Lines that both have changed, in different ways. */
export interface Overlap {
  theirs: Range;
  mine: Range;
}

/** Lines that need no choice, or an overlap. */
export type Part = string[] | Overlap;

export type Choice = 'theirs' | 'mine' | 'both';

/** One side's change: the lines of the base from one index up to another give way to count others. */
interface Hunk {
  side: keyof Overlap;
  from: number;
  to: number;
  count: number;
  /** It only gives one key a new value. */
  keyed?: boolean;
}

const keyOf = (line: string) => /^[^=:]+[=:]/.exec(line)?.[0];

function hunksOf(base: string[], lines: string[], side: Hunk['side']): Hunk[] {
  const hunks: Hunk[] = [];
  let inBase = 0;
  let inSide = 0;
  const runs = compareLines(base, lines);
  for (const [i, run] of runs.entries()) {
    if (run.kind !== 'same' && (runs[i - 1]?.kind ?? 'same') === 'same')
      hunks.push({ side, from: inBase, to: inBase, count: 0 });
    const hunk = hunks.at(-1)!;
    if (run.kind !== 'added') inBase += run.lines.length;
    if (run.kind !== 'removed') inSide += run.lines.length;
    if (run.kind === 'removed') hunk.to = inBase;
    if (run.kind === 'added') hunk.count += run.lines.length;
    const ends = run.kind !== 'same' && (runs[i + 1]?.kind ?? 'same') === 'same';
    if (ends) splitByKey(hunks, base, lines, inSide - hunk.count);
  }
  return hunks;
}

/** New values of neighboring keys are changes of their own. start is where the last hunk begins in lines. */
function splitByKey(hunks: Hunk[], base: string[], lines: string[], start: number) {
  const { side, from, to, count } = hunks.pop()!;
  let n = 0;
  while (n < Math.min(to - from, count)) {
    const key = keyOf(base[from + n]!);
    if (!key || key !== keyOf(lines[start + n]!)) break;
    hunks.push({ side, from: from + n, to: from + n + 1, count: 1, keyed: true });
    n++;
  }
  if (n < Math.max(to - from, count)) hunks.push({ side, from: from + n, to, count: count - n });
}

/** Lines inserted at the edge of the other side's change may repeat its keys, or belong to a block that it removes. */
function touches(earlier: Hunk, later: Hunk) {
  const inserts = earlier.from === earlier.to || later.from === later.to;
  return inserts && earlier.to === later.from && earlier.side !== later.side && !earlier.keyed && !later.keyed;
}

/** Groups the hunks that share a line of the base, or that touch. */
function clustersOf(hunks: Hunk[]) {
  const clusters: { from: number; to: number; hunks: Hunk[] }[] = [];
  for (const hunk of hunks.toSorted((a, b) => a.from - b.from || a.to - b.to)) {
    const last = clusters.at(-1);
    if (last && (hunk.from < last.to || last.hunks.some((earlier) => touches(earlier, hunk)))) {
      last.to = Math.max(last.to, hunk.to);
      last.hunks.push(hunk);
    } else {
      clusters.push({ from: hunk.from, to: hunk.to, hunks: [hunk] });
    }
  }
  return clusters;
}

/** Without their base, nobody can tell who has changed a line, so every difference is an overlap. */
function differences(theirs: string[], mine: string[]): Part[] {
  const parts: Part[] = [];
  let done = 0;
  let shift = 0;
  for (const { from, to, count } of hunksOf(theirs, mine, 'mine')) {
    parts.push(theirs.slice(done, from), { theirs: [from, to], mine: [from + shift, from + shift + count] });
    shift += count - (to - from);
    done = to;
  }
  return [...parts, theirs.slice(done)];
}

const sameLines = (a: string[], b: string[]) => a.length === b.length && a.every((line, i) => line === b[i]);

/** Keeps the changes of both, and leaves open those that overlap. */
export function merge(base: string[] | undefined, theirs: string[], mine: string[]): Part[] {
  if (!base) return differences(theirs, mine);
  const parts: Part[] = [];
  const shift = { theirs: 0, mine: 0 };
  let done = 0;
  for (const { from, to, hunks } of clustersOf([...hunksOf(base, theirs, 'theirs'), ...hunksOf(base, mine, 'mine')])) {
    const before = { ...shift };
    for (const hunk of hunks) shift[hunk.side] += hunk.count - (hunk.to - hunk.from);
    const overlap: Overlap = {
      theirs: [from + before.theirs, to + shift.theirs],
      mine: [from + before.mine, to + shift.mine],
    };
    const lines = { theirs: theirs.slice(...overlap.theirs), mine: mine.slice(...overlap.mine) };
    const { side } = hunks[0]!;
    const settled = hunks.every((hunk) => hunk.side === side) || sameLines(lines.theirs, lines.mine);
    parts.push(base.slice(done, from), settled ? lines[side] : overlap);
    done = to;
  }
  return [...parts, base.slice(done)];
}

export const isOverlap = (part: Part): part is Overlap => !Array.isArray(part);

/** The merged lines. With both, theirs come first. */
export function resolve(parts: Part[], theirs: string[], mine: string[], choose: (overlap: Overlap) => Choice) {
  return parts.flatMap((part) => {
    if (!isOverlap(part)) return part;
    const choice = choose(part);
    const ofTheirs = choice === 'mine' ? [] : theirs.slice(...part.theirs);
    const ofMine = choice === 'theirs' ? [] : mine.slice(...part.mine);
    return [...ofTheirs, ...ofMine];
  });
}
