// Loaded on demand, with CodeMirror.
import { MergeView } from '@codemirror/merge';
import { useLayoutEffect, useRef } from 'react';
import { excerpt } from './codemirror';
import type { Span } from './secrets';
import './editor.css';

export interface Side {
  label: string;
  lines: string[];
  /** Those to mask in each line. */
  secrets: Span[][];
  /** The number of the first line. */
  first: number;
}

const configOf = ({ label, lines, secrets, first }: Side) => excerpt(label, lines, secrets, first);

/**
 * Two texts in CodeMirror's merge view, one above the other on a phone. Its unified view would fit there too, but
 * draws removed lines itself, without masks.
 */
export function SideBySide({ sides }: { sides: [Side, Side] }) {
  const parent = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const view = new MergeView({ a: configOf(sides[0]), b: configOf(sides[1]), parent: parent.current! });
    for (const [i, { dom }] of [view.a, view.b].entries())
      dom.before(Object.assign(document.createElement('div'), { className: 'legend', textContent: sides[i]!.label }));
    return () => view.destroy();
  }, [sides]);
  return <div ref={parent} className="editor side-by-side" />;
}
