// Links to the pages of services, applications, hosts and clients.
import { Anchor } from '@mantine/core';
import { Fragment, type ReactNode } from 'react';
import { Link } from 'wouter';
import { useReadsOnlyConfigs } from '../api/session';
import { applicationLink, useLink } from '../app/location';
import { t } from '../i18n';
import { formatCount } from '../i18n/format';
import { hostOf } from './addresses';
import { maxName, UserText } from './text';

/** Plain text for an account that has none of these pages. */
function RegistryAnchor({ href, text, max }: { href: string; text: string; max?: number }) {
  const content = <UserText text={text} max={max} />;
  if (useReadsOnlyConfigs()) return content;
  return (
    <Anchor component={Link} href={href}>
      {content}
    </Anchor>
  );
}

/** Without a namespace, the list of applications looks the name up. */
export function ApplicationAnchor({ name, namespace }: { name?: string; namespace?: string }) {
  const link = useLink();
  if (!name) return null;
  const href = namespace ? applicationLink({ namespace, name }) : link('/applications', { q: name, open: name });
  return <RegistryAnchor href={href} text={name} />;
}

const longestIPv4 = '255.255.255.255:65535'.length;

/** An IP or IP:port that leads to its host. ip is the host's own, if the address is that of a proxy. */
export function HostAnchor({ address, ip }: { address?: string; ip?: string }) {
  const link = useLink();
  if (!address) return null;
  return (
    <span style={{ whiteSpace: address.length <= longestIPv4 ? 'nowrap' : undefined }}>
      <RegistryAnchor href={link('/host', { ip: hostOf(ip || address) })} text={address} />
    </span>
  );
}

export function ClientAnchor({ id, text = id }: { id: string; text?: string }) {
  const link = useLink();
  return <RegistryAnchor href={link('/client', { id })} text={text} max={maxName} />;
}

interface SeveralProps<Item> {
  items: Item[];
  show: (item: Item) => ReactNode;
  max?: number;
  /** How many there are beyond the items. */
  others?: number;
  /** The page that has them all. */
  rest?: string;
}

/** Some items in a line, and how many were left out. */
export function Several<Item>({ items, show, max = items.length, others = 0, rest }: SeveralProps<Item>) {
  const left = others + Math.max(0, items.length - max);
  const more = t('and {n} more', { n: formatCount(left) });
  return (
    items.length > 0 && (
      <span>
        {items.slice(0, max).map((item, i) => (
          <Fragment key={i}>
            {i > 0 && ', '}
            {show(item)}
          </Fragment>
        ))}
        {left > 0 && ' '}
        {left > 0 &&
          (rest ? (
            <Anchor component={Link} href={rest} style={{ whiteSpace: 'nowrap' }}>
              {more}
            </Anchor>
          ) : (
            more
          ))}
      </span>
    )
  );
}
