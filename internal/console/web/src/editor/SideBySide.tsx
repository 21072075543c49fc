// Loaded on demand, with CodeMirror.
import { MergeView } from '@codemirror/merge';
import { Decoration, EditorView } from '@codemirror/view';
import { useMediaQuery } from '@mantine/hooks';
import { useLayoutEffect, useRef } from 'react';
import { excerpt } from './codemirror';
import type { Range } from './overlaps';
import type { Span } from './secrets';
import './editor.css';

export interface Side {
  label: string;
  lines: string[];
  /** Those to mask in each line. */
  secrets: Span[][];
  /** The number of the first line. */
  first: number;
  /** The lines that differ from the other side. */
  changed: Range;
}

const configOf = ({ label, lines, secrets, first }: Side) => excerpt(label, lines, secrets, first);

function beside(parent: HTMLElement, [a, b]: [Side, Side]) {
  const view = new MergeView({ a: configOf(a), b: configOf(b), parent });
  return { editors: [view.a, view.b], destroy: () => view.destroy() };
}

const changedLine = Decoration.line({ class: 'cm-changedLine' });

/** The merge view cannot be stacked, since it aligns both sides. Its unified form draws removed lines without masks. */
function stacked(parent: HTMLElement, sides: [Side, Side]) {
  const editors = sides.map((side) => {
    const { doc, extensions } = configOf(side);
    const [from, to] = side.changed;
    const marks = Array.from({ length: to - from }, (_, i) => changedLine.range(doc.line(from + i + 1).from));
    return new EditorView({ parent, doc, extensions: [extensions, EditorView.decorations.of(Decoration.set(marks))] });
  });
  const destroy = () => {
    editors.forEach((editor) => editor.destroy());
    parent.replaceChildren();
  };
  return { editors, destroy };
}

/** Two texts in CodeMirror's merge view, or on a phone one above the other. */
export function SideBySide({ sides }: { sides: [Side, Side] }) {
  const parent = useRef<HTMLDivElement>(null);
  const narrow = useMediaQuery('(width < 48em)', undefined, { getInitialValueInEffect: false });
  useLayoutEffect(() => {
    const { editors, destroy } = (narrow ? stacked : beside)(parent.current!, sides);
    for (const [i, { dom }] of editors.entries())
      dom.before(Object.assign(document.createElement('div'), { className: 'legend', textContent: sides[i]!.label }));
    return destroy;
  }, [sides, narrow]);
  return <div ref={parent} className="editor side-by-side" />;
}
