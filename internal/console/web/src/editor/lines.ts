// The editor knows neither line ends nor a byte order mark. This file takes them off a text and puts them back.
import { diffArrays } from 'diff';

export const bom = '\ufeff';

/** Beyond this many added and removed lines, all between the first and the last change counts as replaced. */
const maxEdits = 2000;

export interface Run {
  kind: 'same' | 'removed' | 'added';
  lines: string[];
}

/** The runs that turn one list of lines into another. A removal precedes the addition that replaces it. */
export function compareLines(before: string[], after: string[]): Run[] {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && before[head] === after[head]) head++;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const removed = before.slice(head, before.length - tail);
  const added = after.slice(head, after.length - tail);
  const middle = diffArrays(removed, added, { maxEditLength: maxEdits })?.map((change): Run => ({
    kind: change.added ? 'added' : change.removed ? 'removed' : 'same',
    lines: change.value,
  })) ?? [
    { kind: 'removed', lines: removed },
    { kind: 'added', lines: added },
  ];
  const runs: Run[] = [
    { kind: 'same', lines: before.slice(0, head) },
    ...middle,
    { kind: 'same', lines: before.slice(before.length - tail) },
  ];
  return runs.filter(({ lines }) => lines.length > 0);
}

/** The lines of a text, each with its line end. */
export const linesWithEnds = (text: string): string[] => text.match(/[^\r\n]*(?:\r\n?|\n)|[^\r\n]+/g) ?? [];

export const endNames: Record<string, string> = { '\n': 'LF', '\r\n': 'CRLF', '\r': 'CR' };

/** A text as lines, and what else it takes to spell it exactly. */
export class Layout {
  readonly mark: string;
  readonly lines: string[];
  /** The kinds of line ends in the text, the most frequent first. */
  readonly kinds: string[];
  readonly #ends: string[];

  constructor(text: string) {
    this.mark = text.startsWith(bom) ? bom : '';
    this.lines = text.slice(this.mark.length).split(/\r\n?|\n/);
    this.#ends = text.match(/\r\n?|\n/g) ?? [];
    const counts = Map.groupBy(this.#ends, (end) => end);
    this.kinds = [...counts].sort(([, a], [, b]) => b.length - a.length).map(([end]) => end);
  }

  /** Spells edited lines. A kept or changed line keeps its end, and a new one gets the most frequent. */
  spell(edited: string[]): string {
    const usual = this.kinds[0] ?? '\n';
    if (this.kinds.length < 2) return this.mark + edited.join(usual);
    const ends: string[] = [];
    let at = 0;
    let replaced: string[] = [];
    for (const { kind, lines } of compareLines(this.lines, edited)) {
      const own = kind === 'added' ? replaced : this.#ends.slice(at, (at += lines.length));
      replaced = kind === 'removed' ? own : [];
      if (kind !== 'removed') lines.forEach((_, i) => ends.push(own[i] ?? usual));
    }
    return this.mark + edited.map((line, i) => (i < edited.length - 1 ? line + ends[i] : line)).join('');
  }
}
