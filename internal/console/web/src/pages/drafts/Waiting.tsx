import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import { link, useParam } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { formatCount } from '../../i18n/format';
import { Notice } from '../../ui/status';
import { UserText } from '../../ui/text';
import type { Draft } from './review';
import { t } from './words';

const waiting = ({ length: n }: Draft[]) =>
  n === 1 ? t('1 draft waits') : t('{n} drafts wait', { n: formatCount(n) });

/** A link to the open list of each namespace. */
function ByNamespace({ drafts }: { drafts: Draft[] }) {
  const label = useNamespaceLabel();
  return [...Map.groupBy(drafts, (draft) => draft.namespace)].map(([namespace, { length }]) => (
    <Anchor key={namespace} component={Link} href={link('/configs', { namespace, drafts: 'open' })} c="inherit" inherit>
      <UserText text={label(namespace)} /> ({formatCount(length)})
    </Anchor>
  ));
}

export function WaitingEverywhere({ drafts }: { drafts: Draft[] }) {
  return (
    <Notice tone="warn">
      <Group gap="0 12px">
        {waiting(drafts)}
        <ByNamespace drafts={drafts} />
      </Group>
    </Notice>
  );
}

/** The line that opens and closes the list of the present namespace. */
export function WaitingHere({ here, elsewhere }: { here: Draft[]; elsewhere: Draft[] }) {
  const [open, setOpen] = useParam('drafts');
  const toggle = () => setOpen(open ? '' : 'open');
  return (
    <Notice tone="warn">
      <Group gap="0 12px">
        {here.length > 0 && (
          <Anchor component="button" c="inherit" inherit underline="always" aria-expanded={!!open} onClick={toggle}>
            {waiting(here)}
          </Anchor>
        )}
        {elsewhere.length > 0 && <Box ml={here.length > 0 ? 'lg' : 0}>{t('Drafts in other namespaces:')}</Box>}
        <ByNamespace drafts={elsewhere} />
      </Group>
    </Notice>
  );
}
