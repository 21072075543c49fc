import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../api/client';
import { link, serviceTabLink, type ServiceKey, type ServiceTab } from '../app/location';
import { useNamespaceLabel } from '../app/namespaces';
import { t } from '../i18n';
import { formatAddress, formatTime } from '../i18n/format';
import { eventLabel, eventText, ruleText } from '../i18n/sentences';
import { HostAnchor } from './anchors';
import { Empty } from './layout';
import { Status, type Tone } from './status';
import { Ago, Hint, maxName, UserText } from './text';

export function ServiceAnchor({ of, tab }: { of: ServiceKey; tab?: ServiceTab }) {
  return (
    <Anchor component={Link} href={serviceTabLink(of, tab)} fw={500}>
      <UserText text={of.service} max={maxName} />
    </Anchor>
  );
}

/** The namespace and the group of a service or a configuration. An MCP server or an agent has no group. */
export function Place({ of }: { of: Pick<ServiceKey, 'namespace' | 'group'> }) {
  return <UserText text={[useNamespaceLabel()(of.namespace), of.group].filter(Boolean).join(' / ')} max={maxName} />;
}

/** A service with its place below it. */
export function PlacedService({ of, alwaysPlaced }: { of: ServiceKey; alwaysPlaced?: boolean }) {
  return (
    <div>
      <ServiceAnchor of={of} />
      <div className={alwaysPlaced ? undefined : 'aside'}>
        <Hint>
          <Place of={of} />
        </Hint>
      </div>
    </div>
  );
}

/** Names a standing drain with its terms, and leads to the list where it can be ended. */
export function RuleHint({ namespace, name, author, reason, until }: Schemas['StandingDrain']) {
  return (
    <Hint>
      <div className="one-line">
        <Anchor component={Link} href={link('/overrides', { namespace, in: namespace })} inherit>
          {t('Standing drain')} <UserText text={ruleText(name)} />
        </Anchor>
        <div>
          <UserText text={author} />
          {author && reason && ': '}
          <UserText text={reason} />
        </div>
        {until && t('until {time}', { time: formatTime(until) })}
      </div>
    </Hint>
  );
}

type Counts = Pick<Schemas['Service'], 'instances' | 'healthy' | 'unhealthy' | 'disabled' | 'unavailable'>;

export function HealthStatus({
  instances,
  healthy,
  unhealthy,
  disabled,
  unavailable,
  borrows,
}: Counts & { borrows?: boolean }) {
  if (instances === 0) return <Status tone="plain">{t(borrows ? 'falls back' : 'empty')}</Status>;
  if (unavailable && healthy > 0) return <Status tone="warn">{t('none available')}</Status>;
  if (unhealthy > 0) return <Status tone={healthy > 0 ? 'warn' : 'bad'}>{t('{n} unhealthy', { n: unhealthy })}</Status>;
  if (disabled > 0) return <Status tone="plain">{t('{n} disabled', { n: disabled })}</Status>;
  return <Status tone="good">{t('healthy')}</Status>;
}

export const eventTones: Record<string, Tone> = {
  registered: 'good',
  recovered: 'good',
  unhealthy: 'warn',
  evicted: 'bad',
  disconnected: 'bad',
};

/** Says from when a list of events has them all, if it may have lost some. */
export function CompleteSince({ time }: { time?: string }) {
  return (
    time && (
      <div className="note">
        <Hint>
          {t(
            "Complete since {time}. Earlier events of instances may have been dropped; the audit log keeps operators' changes.",
            { time: formatTime(time) },
          )}
        </Hint>
      </div>
    )
  );
}

/** Events, newest first. named adds the service to each. */
export function Timeline({ events, named }: { events: Schemas['Event'][]; named?: boolean }) {
  if (events.length === 0) return <Empty>{t('Nothing here yet.')}</Empty>;
  return (
    <ol className="rows">
      {events.map((event) => (
        <EventItem key={event.seq} event={event} named={named} />
      ))}
    </ol>
  );
}

function EventItem({ event, named }: { event: Schemas['Event']; named?: boolean }) {
  const { ip, port = 0 } = event;
  return (
    <li>
      <Group gap="xs" mb={3}>
        <Status tone={eventTones[event.kind] ?? 'plain'}>{eventLabel(event)}</Status>
        {ip && <HostAnchor address={formatAddress({ ip, port })} />}
        <Box ml="auto">
          <Hint>
            <Ago time={event.time} />
          </Hint>
        </Box>
      </Group>
      {named && <ServiceAnchor of={event} />}
      <Hint>
        <UserText text={eventText(event)} max={500} />
      </Hint>
    </li>
  );
}
