import { Button, Group, Modal } from '@mantine/core';
import { closeDialog, openDialog } from '../../change/ChangeDialog';
import { t } from '../../i18n';
import { useScript } from '../../ui/OnDemand';
import { Loaded, Notice } from '../../ui/status';
import { staleBase, type Conflict } from './edits';
import type { MergeProps } from './Merge';
import { authorOf } from './words';

function MergeDialog(props: MergeProps) {
  const script = useScript('merge', () => import('./Merge'));
  if (script.data) return <script.data.Merge {...props} />;
  return (
    <Modal opened onClose={closeDialog} title={<b>{t('Merge')}</b>} closeButtonProps={{ 'aria-label': t('Close') }}>
      <Loaded query={script}>{() => null}</Loaded>
    </Modal>
  );
}

export function MergeButton({ size, ...props }: MergeProps & { size?: 'xs' }) {
  return (
    <Button size={size} aria-haspopup="dialog" onClick={() => openDialog(<MergeDialog {...props} />)}>
      {t('Merge')}
    </Button>
  );
}

function textOf({ base, theirs }: Conflict) {
  if (base === staleBase)
    return t('Your text comes from a stale draft, and does not include what was changed after it.');
  if (!theirs) return t('Someone deleted this content while you were editing.');
  return t('{user} published revision {n} while you were editing. Your text does not include that change.', {
    user: authorOf(theirs),
    n: theirs.revision,
  });
}

/** With merge, it offers to keep both changes. */
export function ConflictNotice({ conflict, merge }: { conflict: Conflict; merge?: MergeProps }) {
  return (
    <Notice tone="warn">
      <Group gap="xs">
        {textOf(conflict)}
        {merge && conflict.theirs && <MergeButton size="xs" {...merge} />}
      </Group>
    </Notice>
  );
}
