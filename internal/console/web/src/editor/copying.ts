import { useEffect, useEffectEvent, useState, type RefObject } from 'react';
import { mask } from './secrets';

/**
 * Makes a copy from a diff have the real text, without the marks and omissions that it is drawn with. A copy with a
 * masked secret is refused, since its user has not seen what they would pass on. lineOf gives the line of a child of
 * list, and whether it is masked. The result says that the last copy was refused.
 */
export function useRealCopies(
  list: RefObject<HTMLElement | null>,
  lineOf: (index: number) => { text: string; masked: boolean } | undefined,
) {
  const [refused, setRefused] = useState(false);
  const copy = useEffectEvent((event: ClipboardEvent) => {
    const selection = getSelection();
    const isSelected = (row: Element) => selection?.containsNode(row.querySelector('code') ?? row, true);
    const lines = [...(list.current?.children ?? [])].flatMap((row, i) => (isSelected(row) && lineOf(i)) || []);
    const shown = String(selection);
    const hasMask = lines.some(({ masked }) => masked) && shown.includes(mask[0]!);
    setRefused(hasMask);
    const real = lines.map(({ text }) => text).join('');
    const isExact = real.replaceAll(/\r\n?/g, '\n').includes(shown.trim());
    if (lines.length === 0 || (isExact && !hasMask)) return;
    const hasSecret = lines.some(({ masked }) => masked);
    if (hasSecret && !hasMask) return; // the selection ends before the secret
    event.preventDefault();
    event.clipboardData?.setData('text/plain', hasMask ? '' : real);
  });
  useEffect(() => {
    const listener = (event: ClipboardEvent) => copy(event);
    document.addEventListener('copy', listener);
    return () => document.removeEventListener('copy', listener);
  }, []);
  return refused;
}
