import { Button } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { t } from '../../i18n';
import { formatCount } from '../../i18n/format';
import type { Shown } from './zip';

async function exportZip(shown: Shown) {
  const script = await import('./zip').catch(() =>
    Promise.reject(new Error(t('This part could not be loaded. Reload the page.'))),
  );
  await script.exportZip(shown);
}

export function useExport(shown: Shown) {
  const { mutate, isPending, error } = useMutation({ mutationFn: exportZip });
  const n = shown.address ? 0 : shown.ticked.length;
  const button = (
    <Button size="xs" className="change" variant="default" loading={isPending} onClick={() => mutate(shown)}>
      {n > 0 ? t('Export {n} selected', { n: formatCount(n) }) : t('Export')}
    </Button>
  );
  return { button, error };
}
