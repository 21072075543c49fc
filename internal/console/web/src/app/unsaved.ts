import { useEffect } from 'react';
import { t } from '../i18n';

let unsaved = false;

function warn(event: BeforeUnloadEvent) {
  if (unsaved) event.preventDefault();
}

/** Asks before the user leaves the page while it has unsaved text. */
export function useLeaveGuard(active: boolean) {
  useEffect(() => {
    unsaved = active;
    addEventListener('beforeunload', warn);
    return () => void (unsaved = false);
  }, [active]);
}

/** Whether nothing is unsaved, or the user wants to leave regardless. */
export const mayLeave = () => !unsaved || confirm(t('Your changes are not published. Leave anyway?'));

/** Begins the name of an edit in the session storage. The word stays, so that a tab keeps its text through an upgrade. */
export const editKind = 'draft';

export const storedEdits = () => Object.keys(sessionStorage).filter((name) => name.startsWith(`["${editKind}",`));

/** Deletes the edits of this tab, so that the next person at this computer does not find them. */
export function forgetUnsaved() {
  unsaved = false;
  sessionStorage.clear();
}
