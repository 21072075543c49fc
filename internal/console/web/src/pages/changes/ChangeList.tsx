import { Anchor } from '@mantine/core';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { aiLink, configLink, serviceTabLink, writeLink } from '../../app/location';
import { t, term, type Message } from '../../i18n';
import { andMore, formatAddress, formatTime, sumOf } from '../../i18n/format';
import { changeText, eventLabel } from '../../i18n/sentences';
import { HostAnchor } from '../../ui/anchors';
import { Empty } from '../../ui/layout';
import { Doubts } from '../../ui/problems';
import { CompleteSince, eventTones, Place } from '../../ui/registry';
import { Status, type Tone } from '../../ui/status';
import { Ago, Hint, maxName, UserText } from '../../ui/text';
import { kindNames } from '../ai/words';
import './changes.css';
import { useIsHarmless } from './harmless';

type Change = Schemas['Change'];

export const changeKinds = {
  outage: 'Outages',
  rollout: 'Rollout of instances',
  instances: 'Instances',
  override: 'Overrides',
  service: 'Service',
  config: 'Configuration',
  ...kindNames,
  member: 'Members',
} as const satisfies Record<Change['kind'], Message>;

function labelOf({ kind, action, event, counts = {} }: Change): [string, Tone] {
  if (kind === 'outage') return [t('outage'), 'bad'];
  if (kind === 'mcp' || kind === 'agent') return [t(kindNames[kind]), 'plain'];
  if (action === 'rollback') return [t('rollback'), 'warn'];
  if (event) return [eventLabel(event), eventTones[event.kind] ?? 'plain'];
  const failed = counts.evicted || counts.unhealthy || counts.disconnected;
  return [term(kind === 'config' ? 'configuration' : kind), failed ? 'warn' : 'plain'];
}

function linkOf({ kind, namespace = '', group = '', name, time, counts }: Change) {
  if (kind === 'member') return '/nodes';
  if (kind === 'config' && counts) return writeLink({ namespace, time });
  if (kind === 'config') return `${configLink({ namespace, group, dataId: name })}#history`;
  if (kind === 'mcp' || kind === 'agent') return aiLink({ namespace, kind, name });
  return serviceTabLink({ namespace, group, service: name }, 'timeline');
}

function Subject(change: Change) {
  return (
    <Anchor component={Link} href={linkOf(change)} fw={500}>
      <UserText text={change.name} max={maxName} />
      {change.kind === 'config' && change.counts && ` ${andMore(sumOf(change.counts))}`}
    </Anchor>
  );
}

function LastingOutage(change: Change) {
  return useIsHarmless(change) ? (
    <Status tone="plain">{t('stopped')}</Status>
  ) : (
    <Status tone="bad">{t('outage')}</Status>
  );
}

function ChangeItem({ change }: { change: Change }) {
  const { namespace, group = '', event: { ip, port = 0 } = {} } = change;
  const [label, tone] = labelOf(change);
  return (
    <li>
      {change.outage && !change.outage.ended ? <LastingOutage {...change} /> : <Status tone={tone}>{label}</Status>}
      <div>
        <Subject {...change} />
        {namespace && (
          <Hint>
            <Place of={{ namespace, group }} />
          </Hint>
        )}
      </div>
      <div>
        {ip && <HostAnchor address={formatAddress({ ip, port })} />} <UserText text={changeText(change)} max={1200} />
        {change.outage && (
          <Hint>
            {formatTime(change.time)} – {change.outage.ended ? formatTime(change.outage.ended) : t('now')}
          </Hint>
        )}
      </div>
      <Hint>
        <Ago time={change.time} />
      </Hint>
    </li>
  );
}

/** A page of the timeline, with what it may lack. */
export function ChangeList({ page, empty }: { page: Schemas['Changes']; empty: ReactNode }) {
  return (
    <>
      {page.items.length === 0 ? (
        <Empty>{empty}</Empty>
      ) : (
        <ol className="rows changes">
          {page.items.map((change, i) => (
            <ChangeItem key={i} change={change} />
          ))}
        </ol>
      )}
      <CompleteSince time={page.completeSince} />
      <Doubts incomplete={page.incomplete} />
    </>
  );
}
