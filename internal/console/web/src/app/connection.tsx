import { Box } from '@mantine/core';
import { useApi } from '../api/queries';
import { useWatch } from '../api/watch';
import { t, type Message } from '../i18n';
import { Notice, Status } from '../ui/status';
import { useServiceKey } from './location';

/** A node that trails its leader by more than this counts as behind. */
const maxLagMs = 2000;

interface Trouble {
  label: Message;
  advice: Message;
}

/** Why the page may be stale, if it may. */
function useTrouble(): Trouble | undefined {
  const { data: node, error } = useApi('/status');
  if (error)
    return {
      label: 'Reconnecting',
      advice: 'This node does not answer. The page shows its last data and reconnects by itself.',
    };
  if (!node) return;
  if (!node.leader)
    return {
      label: 'No leader',
      advice: 'This node has no leader. Data may be stale, and changes fail until a majority is back.',
    };
  if (!node.ready || node.lagMs > maxLagMs)
    return { label: 'Behind', advice: 'This node is behind the leader. Data may be stale.' };
}

/** Runs the watch stream and says how current the page is. */
export function ConnectionMark() {
  const streaming = useWatch(useServiceKey());
  const trouble = useTrouble();
  const tone = streaming ? 'good' : 'plain';
  const label = streaming ? t('Live') : t('Polling');
  return (
    <div role="status" aria-label={t('Connection')}>
      <Status tone={trouble ? 'warn' : tone}>{trouble ? t(trouble.label) : label}</Status>
    </div>
  );
}

export function ConnectionWarning() {
  const trouble = useTrouble();
  return (
    trouble && (
      <Box maw={1400} mx="auto" mb="md">
        <Notice tone="warn">{t(trouble.advice)}</Notice>
      </Box>
    )
  );
}
