import { Box, Button, Group, Modal, Stack, TextInput } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { refresh } from '../api/queries';
import { useCaller } from '../api/session';
import { returnFocus } from '../app/focus';
import { t } from '../i18n';
import { createStore } from '../store';
import { ErrorNotice } from '../ui/status';
import { Hint, UserText } from '../ui/text';
import { announce, type Report } from './announce';
import { guardEnter } from './enter';

const current = createStore<ReactNode>(null);

/** Opens a ChangeDialog above the page, where live updates of the row that opened it cannot disturb it. */
export function openDialog(dialog: ReactNode) {
  opener = document.activeElement;
  current.set(dialog);
  ignoreRepeatedClicks();
}

/** The rest of a double click would hit the dialog that its first click has opened, or the backdrop. */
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
  current.set(null);
  returnFocus(opener);
}

export const DialogOutlet = () => current.use();

interface Props<Result> {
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
  apply: (reason: string) => Promise<Result>;
  undo?: (result: Result) => Promise<unknown>;
  /** What the result has to say beyond "done". */
  report?: (result: Result) => Report | undefined;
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
  const { action, subject, effect, danger, invalid, apply, undo, next, withoutReason, wide, alternative, children } =
    props;
  const [reason, setReason] = useState(props.typedReason ?? '');
  const change = useMutation({
    mutationFn: () => apply(reason.trim()),
    onSuccess: async (result) => {
      await refresh();
      if (next) return current.set(next(result));
      closeDialog();
      announce(action, subject, { undo: undo && (async () => void (await undo(result))), ...props.report?.(result) });
    },
  });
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
        onChange={() => change.isError && change.reset()}
        onKeyDown={(event) => guardEnter(event, maySubmit)}
        onSubmit={(event) => {
          event.preventDefault();
          change.mutate();
        }}
      >
        {effect && <Box c="dimmed">{effect}</Box>}
        {children}
        {!withoutReason && <ReasonField value={reason} onChange={setReason} />}
        <ErrorNotice error={change.error} />
        <Group justify="end" gap="xs">
          <Button variant="default" onClick={closeDialog}>
            {t('Cancel')}
          </Button>
          {alternative?.(reason)}
          <Button type="submit" color={danger ? 'red.9' : undefined} disabled={invalid} loading={change.isPending}>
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
