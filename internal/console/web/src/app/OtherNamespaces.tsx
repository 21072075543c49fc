import { Anchor, Box } from '@mantine/core';
import { Link } from 'wouter';
import { t } from '../i18n';
import { formatCount } from '../i18n/format';
import { Several } from '../ui/anchors';
import { UserText } from '../ui/text';
import { link, useParam } from './location';
import { useNamespaceLabel, useNamespaces } from './namespaces';

/** In a namespace without services, or without configurations, names those that have some. */
export function OtherNamespaces({ of }: { of: 'services' | 'configs' }) {
  const [namespace] = useParam('namespace');
  const label = useNamespaceLabel();
  const filled = (useNamespaces() ?? []).filter((one) => one[of] > 0).sort((a, b) => b[of] - a[of]);
  if (filled.length === 0 || filled.some(({ id }) => id === namespace)) return null;
  return (
    <Box className="text" c="dimmed" ta="center" p="sm">
      {t(
        of === 'services'
          ? 'This namespace has no services. These have:'
          : 'This namespace has no configurations. These have:',
      )}{' '}
      <Several
        items={filled}
        max={10}
        rest="/namespaces"
        show={(one) => (
          <Anchor component={Link} href={link(`/${of}`, { namespace: one.id })}>
            <UserText text={`${label(one.id)}: ${formatCount(one[of])}`} />
          </Anchor>
        )}
      />
    </Box>
  );
}
