import { Button, Group, Stack } from '@mantine/core';
import { notifications } from '@mantine/notifications';
import { useMutation } from '@tanstack/react-query';
import type { ReactNode } from 'react';
import { refresh } from '../api/queries';
import { t } from '../i18n';
import { ErrorNotice } from '../ui/status';
import { UserText } from '../ui/text';

export type Undo = () => Promise<unknown>;

export interface Report {
  text: ReactNode;
  /** The change did less than its author may think. */
  partly: boolean;
}

/** Confirms the latest change. An offer to undo it, or the report of a partial change, stays until the next one. */
export function announce(action: string, subject: string, undo?: Undo, report?: Report) {
  notifications.clean();
  notifications.show({
    role: 'status',
    color: report?.partly ? 'yellow' : 'teal',
    withBorder: true,
    styles: { description: { color: 'var(--mantine-color-dimmed)' } },
    title: t(report?.partly ? '{action}: done, with exceptions' : '{action}: done', { action }),
    message: undo ? <UndoOffer subject={subject} undo={undo} /> : (report?.text ?? <UserText text={subject} />),
    autoClose: undo || report?.partly ? false : 4000,
    closeButtonProps: { 'aria-label': t('Close') },
  });
}

function UndoOffer({ subject, undo }: { subject: string; undo: Undo }) {
  const change = useMutation({ mutationFn: undo, onSuccess: () => announce(t('Undo'), subject), onSettled: refresh });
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
