import { Button, Group, Stack } from '@mantine/core';
import { notifications } from '@mantine/notifications';
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { LostResponse } from '../api/client';
import { refresh } from '../api/queries';
import { t } from '../i18n';
import { ErrorNotice } from '../ui/status';
import { UserText } from '../ui/text';

type Undo = () => Promise<Report | undefined>;

export interface Report {
  text?: ReactNode;
  /** The change did less than its author may think. */
  partly?: boolean;
  /** Follows a change that is stored, but not done until it has reached the clients. */
  progress?: ReactNode;
  undo?: Undo;
  /** The change was found after its response had been lost. */
  recovered?: boolean;
}

let latest = '';

/** Confirms the latest change. An offer to undo it, a partial result or a progress stays until the next one. */
export function announce(action: string, subject: string, { text, partly, progress, undo, recovered }: Report = {}) {
  const done = partly ? '{action}: done, with exceptions' : '{action}: done';
  const stored = partly ? '{action}: stored, with exceptions' : '{action}: stored';
  notifications.hide(latest);
  latest = notifications.show({
    role: 'status',
    color: partly ? 'yellow' : progress ? 'gray' : 'teal',
    withBorder: true,
    styles: { body: { maxHeight: '60dvh', overflowY: 'auto' }, description: { color: 'var(--mantine-color-dimmed)' } },
    title: t(progress ? stored : done, { action }),
    message: (
      <Stack gap="xs">
        {undo ? <UndoOffer subject={subject} undo={undo} /> : (progress || !text) && <UserText text={subject} />}
        {recovered && <div>{t('The response was lost, but the change was stored.')}</div>}
        {text && <div>{text}</div>}
        {progress}
      </Stack>
    ),
    autoClose: undo || partly || progress || recovered ? false : 4000,
    closeButtonProps: { 'aria-label': t('Close') },
  });
}

function titleOfUnseen(error?: Error) {
  if (!error) return '{action}: under way';
  return error instanceof LostResponse ? '{action}: outcome unknown' : '{action}: failed';
}

/** Says what has become of a change whose dialog was closed too early. No other change's confirmation replaces it. */
export function announceUnseen(id: string, action: string, subject: string, error?: Error) {
  const notice = {
    id,
    role: error ? 'alert' : 'status',
    color: error ? 'red' : 'gray',
    withBorder: true,
    styles: { description: { color: 'var(--mantine-color-dimmed)' } },
    title: t(titleOfUnseen(error), { action }),
    message: (
      <Stack gap="xs">
        <UserText text={subject} />
        {error ? <ErrorNotice error={error} /> : t('Closing the dialog does not take the change back.')}
      </Stack>
    ),
    autoClose: false,
    closeButtonProps: { 'aria-label': t('Close') },
  };
  notifications.show(notice); // does nothing if it is there
  notifications.update(notice);
}

export const hideUnseen = (id: string) => notifications.hide(id);

function UndoOffer({ subject, undo }: { subject: string; undo: Undo }) {
  const change = useMutation({
    mutationFn: undo,
    onSuccess: (report) => announce(t('Undo'), subject, report),
    onSettled: refresh,
  });
  return (
    <Stack gap="xs">
      <Group justify="space-between">
        <UserText text={subject} />
        <Button size="xs" variant="default" loading={change.isPending} onClick={() => change.mutate()}>
          {t('Undo')}
        </Button>
      </Group>
      <ErrorNotice error={change.error} />
    </Stack>
  );
}
