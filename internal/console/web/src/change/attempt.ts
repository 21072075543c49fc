import { useEffect, useRef, useState, type ReactNode } from 'react';
import { isConflict, LostResponse } from '../api/client';
import { t } from '../i18n';
import type { Report } from './announce';

export interface Change<Result> {
  apply: (reason: string) => Promise<Result>;
  /** After a lost response: reads whether the change is there. A report says yes, and adds to the confirmation. */
  isStored?: () => Promise<boolean | Report>;
  /**
   * After a conflict: reads the present state, makes apply rest on it, and returns what to show of it.
   * It throws if the change cannot go on. Without it, apply must meet the same conflict again.
   */
  reread?: () => Promise<ReactNode>;
}

export type Success<Result> = { result: Result } | { found: Report };

interface State {
  pending?: boolean;
  error?: Error;
  /** The present state after a conflict. The change waits for a tick. */
  conflict?: { present: ReactNode; accepted: boolean };
  /** Nobody knows yet whether the last request took effect. */
  unsure?: boolean;
}

interface Listener<Result> {
  onSuccess: (success: Success<Result>, isOpen: () => boolean) => Promise<void>;
  /** The dialog is gone, and its change is under way or has not succeeded. */
  onUnseen: (error?: Error) => void;
}

/** Sends a dialog's change, one request at a time, and follows it through conflicts and lost responses. */
export function useAttempt<Result>(change: Change<Result>, listener: Listener<Result>) {
  const [state, show] = useState<State>({});
  const now = useRef({ state, open: true, onUnseen: listener.onUnseen });
  /** The last change whose response was lost. It may still be stored while its repeat is under way. */
  const lost = useRef<Change<Result>>(undefined);
  const set = (next: State) => {
    now.current.state = next;
    show(next);
  };
  useEffect(() => {
    const dialog = now.current;
    dialog.open = true;
    return () => {
      dialog.open = false;
      if (dialog.state.pending || dialog.state.unsure) dialog.onUnseen(dialog.state.error);
    };
  }, []);

  async function findLost(): Promise<Success<Result> | undefined> {
    const found = await lost.current?.isStored?.().catch((error: Error) => {
      throw new LostResponse(
        t('It may have been stored, and that cannot be checked now: {cause}', { cause: error.message }),
      );
    });
    if (found) return { found: found === true ? {} : found };
  }

  async function send(reason: string, held: boolean): Promise<Success<Result>> {
    const earlier = await findLost();
    if (earlier) return earlier;
    if (held) throw new Error(t('Check the dialog before you send the change again.'));
    try {
      return { result: await change.apply(reason) };
    } catch (error) {
      const late = isConflict(error) && (await findLost());
      if (late) return late;
      if (error instanceof LostResponse) lost.current = change;
      throw error;
    }
  }

  async function explain(cause: Error): Promise<State> {
    if (cause instanceof LostResponse) return { error: cause, unsure: true };
    const maybeOwn = lost.current && !lost.current.isStored;
    // The fields can be edited again, so finding the lost change would no longer mean that this one is done.
    if (!maybeOwn) lost.current = undefined;
    if (!isConflict(cause)) return { error: cause };
    const error = maybeOwn ? new Error(t('This has changed, perhaps by your attempt whose response was lost.')) : cause;
    if (!change.reread || !now.current.open) return { error };
    try {
      return { error, conflict: { present: await change.reread(), accepted: false } };
    } catch (final) {
      return { error: final as Error };
    }
  }

  /** A change that is held back is not sent, but an unknown outcome is still looked up. */
  async function submit(reason: string, held: boolean) {
    const { pending, conflict, unsure } = now.current.state;
    const waits = held || conflict?.accepted === false;
    if (pending || (waits && !unsure)) return;
    now.current.onUnseen = listener.onUnseen;
    set({ pending: true, conflict });
    const outcome = await send(reason, held).catch(explain);
    if ('result' in outcome || 'found' in outcome) {
      now.current.onUnseen = () => {};
      return listener.onSuccess(outcome, () => now.current.open);
    }
    set(outcome);
    if (!now.current.open) listener.onUnseen(outcome.error);
  }

  return {
    ...state,
    submit,
    accept: (accepted: boolean) => set({ ...state, conflict: { ...state.conflict!, accepted } }),
    /** An edit outdates a refusal, but neither a conflict nor an unknown outcome. */
    edited: () => state.error && !state.conflict && !state.unsure && set({}),
  };
}
