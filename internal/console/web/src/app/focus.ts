// Where the focus goes when the element that had it is no longer of use.
import { useEffect } from 'react';
import { createStore } from '../store';

/** The last navigation, with the element that had the focus then. Loading the console is none. */
const navigation = createStore<{ from: Element | null } | undefined>(undefined);

export const noteNavigation = () => navigation.set({ from: document.activeElement });

// A fragment names its own target.
addEventListener('popstate', () => location.hash || noteNavigation());

/** Moves the focus from an element to the page's heading, unless the user has put it elsewhere meanwhile. */
function focusHeading(from: Element | null) {
  const unclaimed = [from, document.body].includes(document.activeElement);
  if (unclaimed) document.querySelector('h1')?.focus({ preventScroll: true });
}

/** For a page, which may appear well after the navigation to it. */
export function useHeadingFocus() {
  const last = navigation.use();
  useEffect(() => {
    // A select navigates with each arrow key, so it must keep the focus.
    if (last && !(last.from instanceof HTMLSelectElement)) focusHeading(last.from);
  }, [last]);
}

let watcher: MutationObserver | undefined;

/** Gives the focus back to the opener of a dialog. The change may remove or disable that, also a moment later. */
export function returnFocus(opener: Element | null) {
  watcher?.disconnect();
  const isUsable = () => opener !== document.body && opener?.isConnected && !opener.matches(':disabled');
  if (!isUsable()) return focusHeading(document.activeElement);
  (opener as HTMLElement).focus();
  watcher = new MutationObserver(() => {
    if (isUsable()) return;
    watcher?.disconnect();
    focusHeading(opener);
  });
  watcher.observe(document.body, { subtree: true, childList: true, attributeFilter: ['disabled'] });
}
