import { Anchor, Box } from '@mantine/core';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import { useApi } from '../api/queries';
import { t } from '../i18n';
import { Several } from '../ui/anchors';
import { maxName, UserText } from '../ui/text';
import { configLink, serviceLink, useParam } from './location';
import { useNamespaceLabel } from './namespaces';

const limit = 5;

interface Match {
  namespace: string;
  name: string;
  href: string;
}

interface Props {
  text: string;
  /** Stands in if no other namespace has a match either. */
  children?: ReactNode;
}

/** For a search that found no service in this namespace. */
export function ServicesElsewhere({ text, children }: Props) {
  const { data } = useApi('/services', { q: text, limit });
  const matches = data?.items.map((one) => ({ namespace: one.namespace, name: one.service, href: serviceLink(one) }));
  return <Elsewhere matches={matches}>{children}</Elsewhere>;
}

/** For a search that found no configuration in this namespace. */
export function ConfigsElsewhere({ text }: Props) {
  const { data } = useApi('/configs', { search: text, limit });
  const matches = data?.items.map((one) => ({ namespace: one.namespace, name: one.dataId, href: configLink(one) }));
  return <Elsewhere matches={matches} />;
}

function Elsewhere({ matches, children }: { matches?: Match[]; children?: ReactNode }) {
  const [here] = useParam('namespace');
  const label = useNamespaceLabel();
  const others = matches?.filter(({ namespace }) => namespace !== here);
  if (!others?.length) return others && children;
  return (
    <Box className="text" ta="center" p="sm">
      {t('In other namespaces:')}{' '}
      <Several
        items={others}
        max={limit}
        show={({ namespace, name, href }) => (
          <Anchor component={Link} href={href}>
            <UserText text={`${label(namespace)} / ${name}`} max={maxName} />
          </Anchor>
        )}
      />
    </Box>
  );
}
