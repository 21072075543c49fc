import { Box, Button, Checkbox, Group, Modal, Stack, TextInput } from '@mantine/core';
import { Fragment, useId, useState, type ReactNode } from 'react';
import { refresh } from '../api/queries';
import { useCaller } from '../api/session';
import { returnFocus } from '../app/focus';
import { t } from '../i18n';
import { createStore } from '../store';
import { ErrorNotice } from '../ui/status';
import { Hint, UserText } from '../ui/text';
import { announce, announceUnseen, hideUnseen, type Report } from './announce';
import { useAttempt } from './attempt';
import { useBasis, type BasedChange } from './basis';
import { guardEnter } from './enter';

const current = createStore<ReactNode>(null);

let shown = 0;

/** The key keeps a dialog from inheriting the state of the one that it replaces. */
function show(dialog: ReactNode) {
  shown += 1;
  current.set(dialog && <Fragment key={shown}>{dialog}</Fragment>);
}

/** Results that came while another dialog was open. */
const waiting: ReactNode[] = [];

/** Opens a ChangeDialog above the page, where live updates of the row that opened it cannot disturb it. */
export function openDialog(dialog: ReactNode) {
  opener = document.activeElement;
  show(dialog);
  ignoreRepeatedClicks();
}

/** The rest of a double click would hit the dialog that its first click has opened or resized, or the backdrop. */
function ignoreRepeatedClicks() {
  const listening = new AbortController();
  const ignore = (event: MouseEvent) => {
    if (event.detail < 2) return listening.abort();
    event.preventDefault();
    event.stopPropagation();
  };
  const options = { capture: true, signal: listening.signal };
  addEventListener('mousedown', ignore, options);
  addEventListener('click', ignore, options);
}

let opener: Element | null = null;

export function closeDialog() {
  if (!current.get()) return;
  if (waiting.length > 0) return show(waiting.shift());
  current.set(null);
  returnFocus(opener);
}

function showNext(dialog: ReactNode, inPlace: boolean) {
  if (inPlace || !current.get()) show(dialog);
  else if (dialog) waiting.push(dialog);
}

export const DialogOutlet = () => current.use();

interface Props<Result> extends BasedChange<Result> {
  /** Identifies the dialog in every language. Each name has a case in test/console/dialogs. */
  name: string;
  /** The verb: title of the dialog and label of its button. */
  action: string;
  subject: string;
  /** In place of the verb and the subject. */
  title?: string;
  /** The namespace and the group of the subject. */
  place?: ReactNode;
  /** What the change will cause. */
  effect?: string;
  danger?: boolean;
  /** Holds the change back while a field shows an error. */
  invalid?: boolean;
  /** What the result has to say beyond "done". */
  report?: (result: Result) => Report | undefined;
  /** Runs once the change is known to be stored, unless the dialog has been closed. */
  onStored?: () => void;
  /** The dialog that shows the result, in place of a notification. */
  next?: (result: Result) => ReactNode;
  /** For a change that concerns only the caller. */
  withoutReason?: boolean;
  /** Makes room for a diff or a table. */
  wide?: boolean;
  /** The reason that was typed in the dialog before. */
  typedReason?: string;
  /** Buttons for other outcomes than the change or Cancel. With them, Enter chooses none. */
  alternative?: (reason: string) => ReactNode;
  children?: ReactNode;
}

/** Every change passes through this dialog: it asks for the reason and shows a refusal in place. */
export function ChangeDialog<Result>(props: Props<Result>) {
  const { name, action, subject, effect, danger, invalid, next, withoutReason, wide, alternative, children } = props;
  const [reason, setReason] = useState(props.typedReason ?? '');
  const id = useId();
  const { undo, ...based } = useBasis(props);
  const change = useAttempt(based, {
    onUnseen: (error) => announceUnseen(id, action, subject, error),
    onSuccess: async (success, isOpen) => {
      await refresh();
      hideUnseen(id);
      if (next && 'result' in success) return showNext(next(success.result), isOpen());
      if (isOpen()) {
        closeDialog();
        props.onStored?.();
      }
      const report = 'found' in success ? { ...success.found, recovered: true } : props.report?.(success.result);
      announce(action, subject, { undo, ...report });
    },
  });
  // What is sent stays as it is until its outcome is known. Without a reason field, that would take the focus away.
  const frozen = change.unsure || (change.pending && !withoutReason);
  const held = !change.unsure && (invalid || change.conflict?.accepted === false);
  const maySubmit = (field: HTMLInputElement) => !alternative && (withoutReason || field.name === 'reason');
  const title = (
    <>
      <b>
        {props.title ?? (
          <>
            {action} <UserText text={subject} max={200} />
          </>
        )}
      </b>
      {props.place && (
        <Box c="dimmed" fz="sm" mt={4}>
          {props.place}
        </Box>
      )}
    </>
  );
  return (
    <Modal
      opened
      onClose={closeDialog}
      title={title}
      size={wide ? 960 : 520}
      closeButtonProps={{ 'aria-label': t('Close') }}
    >
      <Stack
        component="form"
        data-dialog={name}
        onChange={change.edited}
        onKeyDown={(event) => guardEnter(event, maySubmit)}
        onSubmit={(event) => {
          event.preventDefault();
          ignoreRepeatedClicks();
          void change.submit(reason.trim(), Boolean(invalid));
        }}
      >
        {effect && <Box c="dimmed">{effect}</Box>}
        <fieldset disabled={frozen} role="none" className="sent-fields">
          {children}
        </fieldset>
        {!withoutReason && <ReasonField value={reason} onChange={setReason} />}
        <ErrorNotice error={change.error ?? null} />
        {change.unsure && <Hint>{t('Press “{action}” again to find out. Nothing is done twice.', { action })}</Hint>}
        {change.conflict && (
          <Stack role="group" aria-label={t('Conflict')} gap="xs">
            {change.conflict.present}
            <Checkbox
              fw={500}
              label={t('I have seen the other change. Go on with mine.')}
              checked={change.conflict.accepted}
              disabled={change.pending}
              onChange={({ target }) => change.accept(target.checked)}
            />
          </Stack>
        )}
        <Group justify="end" gap="xs">
          <Button variant="default" onClick={closeDialog}>
            {t('Cancel')}
          </Button>
          {alternative?.(reason)}
          <Button type="submit" color={danger ? 'red.9' : undefined} disabled={held} loading={change.pending}>
            {action}
          </Button>
        </Group>
      </Stack>
    </Modal>
  );
}

function ReasonField({ value, onChange }: { value: string; onChange: (reason: string) => void }) {
  const { user } = useCaller();
  return (
    <Stack gap={4}>
      <TextInput
        label={t('Reason')}
        name="reason"
        autoComplete="off"
        required
        pattern=".*\S.*"
        data-autofocus
        value={value}
        onChange={(event) => onChange(event.target.value)}
      />
      <Hint>{user ? t('Recorded with your name, {user}.', { user }) : t('Recorded with your address.')}</Hint>
    </Stack>
  );
}
