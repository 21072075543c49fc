// The merge of two edits. These tests need neither a browser nor a node.
import { expect, test } from '@playwright/test';
import { isOverlap, merge, resolve } from '../../../internal/console/web/src/editor/overlaps.ts';

const linesOf = (text) => (text ? text.split(' ') : []);

function merged(base, theirs, mine, choice) {
  const parts = merge(base, theirs, mine);
  return { overlaps: parts.filter(isOverlap).length, lines: resolve(parts, theirs, mine, () => choice) };
}

test('a merge keeps the changes of different lines, and asks about the others', () => {
  for (const [base, theirs, mine, overlaps, both] of [
    ['a=1 b=1', 'a=1 b=2', 'a=2 b=1', 0, 'a=2 b=2'],
    ['a=1 b=1 c=1', 'a=1 c=1', 'a=1 b=1 c=2', 0, 'a=1 c=2'],
    ['a=1 b=1', 'a=1 x b=1', 'a=1 b=2', 0, 'a=1 x b=2'],
    ['a=1 b=1', 'a=2 b=1', 'a=2 b=2', 0, 'a=2 b=2'],
    ['a=1 b=1', 'a=1 b=3', 'a=2 b=2', 1, 'a=2 b=3 b=2'],
    ['a=1', 'a=1 x', 'a=1 y', 1, 'a=1 x y'],
    ['a=1 b=1', 'a=1', 'a=1 b=2', 1, 'a=1 b=2'],
    ['a b c d', 'a d', 'a b x c d', 1, 'a b x c d'],
    ['a=1', 'x=1 a=1', 'x=9 a=2', 1, 'x=1 a=1 x=9 a=2'],
    ['a: b: y:2', 'a:', 'a: b: y:2 z:3', 1, 'a: b: y:2 z:3'],
    [undefined, 'a=1 k b=2', 'a=2 k b=1', 2, 'a=1 a=2 k b=2 b=1'],
  ])
    expect
      .soft(merged(base && linesOf(base), linesOf(theirs), linesOf(mine), 'both'), `${base} | ${theirs} | ${mine}`)
      .toEqual({ overlaps, lines: linesOf(both) });
});

test('no merge loses or repeats a new line, or brings back one that was removed', () => {
  let seed = 1;
  const random = (n) => (seed = (seed * 48271) % 2147483647) % n;
  const base = Array.from({ length: 8 }, (_, i) => `k${i}=0`);
  const edit = (who) =>
    base.flatMap((line, i) => [[], [`k${i}=${who}`], [`${who}${i}`, line], [line, `${who}${i}`]][random(10)] ?? [line]);
  const isNew = (line) => !base.includes(line);
  const faults = [];
  for (let round = 0; round < 3000; round++) {
    const [theirs, mine] = [edit('t'), edit('m')];
    const { overlaps, lines } = merged(base, theirs, mine, 'both');
    const kept = base.filter((line) => theirs.includes(line) && mine.includes(line));
    const checks = [
      [lines.filter(isNew).sort(), [...theirs, ...mine].filter(isNew).sort()],
      [overlaps === 0 ? lines.filter((line) => !isNew(line)) : kept, kept],
      [merged(base, base, mine, 'theirs').lines, mine],
      [merged(undefined, theirs, mine, 'theirs').lines, theirs],
      [merged(undefined, theirs, mine, 'mine').lines, mine],
    ];
    if (checks.some(([got, want]) => got.join() !== want.join())) faults.push({ theirs, mine, lines });
  }
  expect(faults.slice(0, 1)).toEqual([]);
});
