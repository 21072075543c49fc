import { Button } from '@mantine/core';
import type { ComponentProps, ReactNode } from 'react';
import { useAdministration } from '../app/optionalLogin';
import { ChangeDialog, openDialog } from './ChangeDialog';

interface Gate {
  /** The change is administration, so the button may lead to the login. */
  administration?: boolean;
}

/** A button that opens the dialog which is its child. */
export function ChangeButton({ label, administration, children }: Gate & { label: string; children: ReactNode }) {
  const open = () => openDialog(children);
  const administer = useAdministration(open);
  return (
    <Button
      size="xs"
      className="change"
      variant="default"
      aria-haspopup="dialog"
      onClick={administration ? administer : open}
    >
      {label}
    </Button>
  );
}

/** A button for a change that needs no input but its reason. */
export function ConfirmButton<Result>({
  administration,
  ...props
}: Gate & ComponentProps<typeof ChangeDialog<Result>>) {
  return (
    <ChangeButton label={props.action} administration={administration}>
      <ChangeDialog {...props} />
    </ChangeButton>
  );
}
