import type { KeyboardEvent } from 'react';

/** What Safari reports for the key that ends a composition, when isComposing is false again. */
const inputMethodKeyCode = 229;

/** Keeps Enter from submitting a form, except where it is pressed on purpose in a text field that may submit it. */
export function guardEnter(event: KeyboardEvent, maySubmit: (field: HTMLInputElement) => boolean) {
  const { key, target, repeat, nativeEvent } = event;
  if (key !== 'Enter') return;
  if (target instanceof HTMLSelectElement) return event.preventDefault();
  if (!(target instanceof HTMLInputElement) || target.type === 'file') return;
  const composing = nativeEvent.isComposing || nativeEvent.keyCode === inputMethodKeyCode;
  const isText = target.type === 'text' || target.type === 'password';
  if (composing || repeat || !isText || !maySubmit(target)) event.preventDefault();
}
