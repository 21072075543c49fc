import { Group } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { maxRows, slowPollMs, useApi, type QueryOf } from '../../api/queries';
import { serviceTabLink, type ServiceKey } from '../../app/location';
import { t, term, type Message } from '../../i18n';
import { formatCount, formatDuration, formatTime } from '../../i18n/format';
import { sentence } from '../../i18n/sentences';
import { sortByAddress } from '../../ui/addresses';
import { ApplicationAnchor, ClientAnchor, HostAnchor, Several } from '../../ui/anchors';
import type { Column } from '../../ui/DataTable';
import { ListPanel } from '../../ui/ListPanel';
import { PlacedService } from '../../ui/registry';
import { Notice, Status } from '../../ui/status';
import { Hint, UserText, useNow } from '../../ui/text';
import { toneOfConsumer, toneOfConsumers } from './progress';

type Subscriber = Schemas['Subscriber'];

const reasons: Record<NonNullable<Subscriber['reason']>, Message> = {
  no_acknowledgement: 'no acknowledgement',
  postponed: 'postponed',
  refused: 'refused',
  oversized: 'oversized',
  poll_due: 'next poll due',
  disconnected: 'disconnected',
  denied: 'refused for its credentials',
  resubscribing: 'reconnected, but has not subscribed again',
  keeps_old_list: 'its SDK ignores an empty list',
  instance_served: 'the instance is available',
  several_processes: 'may be several processes',
};

export const whyOf = ({ reason, disconnected }: Subscriber) =>
  reason ? term(reasons[reason] ?? reason) : disconnected && t('disconnected');

const isBehind = ({ state }: Subscriber) => state === 'behind';

function Holding(subscriber: Subscriber) {
  const now = useNow();
  const { state = 'unknown', since } = subscriber;
  if (state === 'unknown')
    return (
      <>
        <Status tone="plain">{t('state unknown')}</Status>
        <Hint>{t('Upgrade its node.')}</Hint>
      </>
    );
  return (
    <>
      <Group gap={6}>
        <Status tone={toneOfConsumer(subscriber)}>{t(state)}</Status>
        {since && (
          <Hint>
            <time dateTime={since} title={formatTime(since)}>
              {t('for {time}', { time: formatDuration(now - Date.parse(since)) })}
            </time>
          </Hint>
        )}
      </Group>
      <Hint>{whyOf(subscriber)}</Hint>
    </>
  );
}

/** The server names no more instances of each kind. */
const maxDiffering = 10;

function Addresses({ label, addresses }: { label: Message; addresses: string[] }) {
  return (
    addresses.length > 0 && (
      <div className="text">
        {t(label)} <Several items={addresses} show={(one) => <HostAnchor address={one} />} />
        {addresses.length >= maxDiffering && ` ${t('and perhaps more')}`}
      </div>
    )
  );
}

/** How the list of a consumer that is behind differs. Its index has to do where the server names no instance. */
function Difference({ stale = [], missing = [], revision }: Subscriber) {
  if (stale.length + missing.length === 0)
    return revision ? <Hint>{t('has the list of index {n}', { n: revision })}</Hint> : null;
  return (
    <div>
      <Addresses label="Still has" addresses={stale} />
      <Addresses label="Lacks" addresses={missing} />
    </div>
  );
}

const differenceOf = (rows: Subscriber[] = []): Column<Subscriber> => ({
  title: 'Its list',
  brief: true,
  hidden: !rows.some(isBehind),
  cell: (subscriber) => isBehind(subscriber) && <Difference {...subscriber} />,
});

const holding: Column<Subscriber> = {
  title: 'Status',
  width: 210,
  brief: true,
  sortBy: ({ state = '' }) => state,
  cell: (subscriber) => (
    <div>
      <Holding {...subscriber} />
    </div>
  ),
};

const application: Column<Subscriber> = {
  title: 'Application',
  sortBy: ({ application = '' }) => application,
  cell: ({ application, namespace, agent }) => (
    <div>
      <b className="name">
        <ApplicationAnchor name={application} namespace={namespace} />
      </b>
      <div className="aside">
        <Hint>
          <UserText text={agent} />
        </Hint>
      </div>
    </div>
  ),
};

const address: Column<Subscriber> = {
  title: 'Address',
  brief: true,
  cell: ({ address, ip, client, protocol, clusters }) => (
    <div>
      <HostAnchor address={address} ip={ip} />
      <div className="aside text">
        <Hint>
          {client ? <ClientAnchor id={client} text={protocol} /> : protocol}
          {clusters && <UserText text={` · ${t('Cluster {name}', { name: clusters })}`} />}
        </Hint>
      </div>
    </div>
  ),
};

const service: Column<Subscriber> = {
  title: 'Service',
  sortBy: ({ service }) => service,
  cell: (subscriber) => <PlacedService of={subscriber} />,
};

/** Those that are behind come first, and among them the overdue ones. */
function useSubscribers(filter: QueryOf<'/subscribers'>, everyMs?: number) {
  const { data, error } = useApi('/subscribers', { ...filter, limit: maxRows }, everyMs);
  const items = sortByAddress(data?.items ?? [], ({ address }) => address).sort(
    (a, b) => Number(isBehind(b)) - Number(isBehind(a)) || Number(b.overdue ?? false) - Number(a.overdue ?? false),
  );
  return {
    query: { data: data && { ...data, items }, error },
    note: (data?.incomplete || data?.uncounted) && (
      <>
        <Incomplete reasons={data.incomplete} />
        {data.uncounted && (
          <Hint>
            <UserText
              text={t('Consumers may be missing: {reasons}', { reasons: data.uncounted.map(sentence).join('; ') })}
              max={600}
            />
          </Hint>
        )}
      </>
    ),
    rowKey: JSON.stringify,
  };
}

/** "12 of 16 consumers current", which leads to their list. It shares its request with that list. */
export function CurrentConsumers({ name }: { name: ServiceKey }) {
  const { data, error } = useApi('/subscribers', { ...name, limit: maxRows });
  if (!data) return null;
  const counts = { n: formatCount(data.current), total: formatCount(data.total) };
  const text = [
    data.total === 0
      ? t('No known consumers')
      : t(data.total === 1 ? '{n} of 1 consumer current' : '{n} of {total} consumers current', counts),
    error ? t('may be out of date') : data.incomplete && t('some may be missing'),
  ];
  return (
    <Link
      className="status"
      data-tone={error ? 'plain' : toneOfConsumers(data)}
      href={serviceTabLink(name, 'consumers')}
    >
      {text.filter(Boolean).join(' · ')}
    </Link>
  );
}

/** The consumers of a service. */
export function Consumers({ name }: { name: ServiceKey }) {
  const list = useSubscribers(name);
  return (
    <ListPanel
      title={t('Consumers')}
      {...list}
      columns={[application, address, holding, differenceOf(list.query.data?.items)]}
      empty="No client subscribes to this service."
      command="subscribers SERVICE"
    />
  );
}

/** What a client, or all at an address, subscribe to. */
export function Subscriptions({ of, command }: { of: { client: string } | { ip: string }; command: string }) {
  const list = useSubscribers(of, slowPollMs);
  const difference = differenceOf(list.query.data?.items);
  return (
    <ListPanel
      title={t('Subscribes to')}
      {...list}
      columns={
        'ip' in of
          ? [service, { ...application, brief: true }, { ...address, brief: false }, holding, difference]
          : [service, holding, difference]
      }
      empty="It subscribes to nothing."
      command={command}
    />
  );
}

export function Incomplete({ reasons = [] }: { reasons?: string[] }) {
  return (
    reasons.length > 0 && (
      <Notice tone="warn">
        <UserText
          text={t('Consumers may be missing: {reasons}', { reasons: reasons.map(sentence).join('; ') })}
          max={600}
        />
      </Notice>
    )
  );
}
