import { Button } from '@mantine/core';
import type { ComponentProps, ReactNode } from 'react';
import { ChangeDialog, openDialog } from './ChangeDialog';

/** A button that opens the dialog which is its child. */
export function ChangeButton({ label, children }: { label: string; children: ReactNode }) {
  return (
    <Button size="xs" className="change" variant="default" aria-haspopup="dialog" onClick={() => openDialog(children)}>
      {label}
    </Button>
  );
}

/** A button for a change that needs no input but its reason. */
export function ConfirmButton<Result>(props: ComponentProps<typeof ChangeDialog<Result>>) {
  return (
    <ChangeButton label={props.action}>
      <ChangeDialog {...props} />
    </ChangeButton>
  );
}
