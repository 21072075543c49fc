import { Box, Checkbox, Group, Stack } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useState, type ReactNode } from 'react';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { requestDeadline, useOutcome, type QueryOf } from '../../api/queries';
import { serviceKey, serviceLink } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import type { Report } from '../../change/announce';
import { ChangeDialog } from '../../change/ChangeDialog';
import { t } from '../../i18n';
import { formatAddress, formatCount, formatShare } from '../../i18n/format';
import { sentence } from '../../i18n/sentences';
import { Loading, Notice, Status } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import { Switches } from './borrowed';
import { ConsumerProgress, type Awaited } from './ConsumerProgress';
import { Incomplete } from './consumers';
import { instanceKey, type Outcome } from './override';
import { whyNoShare } from './Share';
import { emptiedBy } from './verdicts';

type Instance = Schemas['Instance'];
type PlanQuery = QueryOf<'/drain/plan'>;

interface Props {
  action: string;
  effect?: string;
  danger?: boolean;
  invalid?: boolean;
  instance: Instance;
  /** The instances at its address, if the change is for all of them. */
  host?: Instance[];
  /** What the change makes of them. */
  planned: Pick<PlanQuery, 'enabled' | 'weight'>;
  apply: (instance: Instance, reason: string) => Promise<Outcome>;
  children?: ReactNode;
}

/** Every change of instances passes through this dialog: it shows what remains, and then follows the consumers. */
export function TrafficDialog({ instance, host, planned, apply, invalid, children, ...frame }: Props) {
  const { namespace, ip } = instance;
  const scope = host ? { namespace, ip, host: true } : instanceKey(instance);
  const { plan, error, settled } = usePlan('/drain/plan', { ...scope, ...planned }, !invalid);
  const emptied = useEmptyConsent(plan);
  const place = [useNamespaceLabel()(namespace), ...(host ? [] : [instance.group, instance.service])].join(' / ');
  return (
    <ChangeDialog
      {...frame}
      subject={host ? ip : formatAddress(instance)}
      place={<UserText text={place} max={2 * maxName} />}
      danger={frame.danger || emptied.needed}
      invalid={invalid || host?.length === 0 || !settled || emptied.missing}
      apply={(reason) =>
        each(
          (host ?? [instance]).map((one) => ({ instance: one })),
          (one) => apply(one.instance, reason),
        )
      }
      report={reportOf}
    >
      {children}
      <Stack role="group" aria-label={t('Plan')} aria-busy={!settled} gap="xs" opacity={plan && !settled ? 0.6 : 1}>
        {plan?.services.map((service) => (
          <ServicePlan key={serviceLink(service)} plan={service} alone={plan.services.length === 1} />
        ))}
        <Switches plan={plan} />
        {!plan && !error && <Loading />}
        {error && (
          <Notice tone="warn">
            {t('The plan could not be read. This change may leave a service without an available instance.')}{' '}
            <UserText text={error.message} max={600} />
          </Notice>
        )}
        <Incomplete reasons={plan?.incomplete} />
        {plan?.oneLimit && (
          <Hint>{t('Until all nodes are upgraded, a drain shares its reason and time limit with the override.')}</Hint>
        )}
        <Hint>
          {t(
            'A weight is relative to the others. The Nacos SDKs obey weights when they pick an instance, Spring Cloud only with its Nacos load balancer, and Dubbo does not.',
          )}
        </Hint>
        {emptied.field}
      </Stack>
    </ChangeDialog>
  );
}

/** A box to tick unless about is empty. A tick holds only for what it was given for. */
export function useConsent(label: string, about: string, description?: ReactNode) {
  const [accepted, setAccepted] = useState('');
  const needed = about !== '';
  return {
    needed,
    missing: needed && accepted !== about,
    field: needed && (
      <Checkbox
        label={label}
        description={description}
        checked={accepted === about}
        onChange={({ target }) => setAccepted(target.checked ? about : '')}
      />
    ),
  };
}

export function useEmptyConsent(plan?: Partial<Schemas['DrainPlan']>) {
  const emptied = emptiedBy(plan);
  const names = <UserText text={[...new Set(emptied.map(({ service }) => service))].join(', ')} max={maxName} />;
  return useConsent(t('Leave no available instance'), emptied.map(serviceLink).join(), names);
}

interface Plans {
  '/fallback/plan': Schemas['FallbackPlan'];
  '/drain/plan': Schemas['DrainPlan'];
  '/standing-drain/plan': Schemas['StandingDrainPlan'];
}

/** The last plan stays while another loads. It is settled once that of this very query has come, or has failed. */
export function usePlan<Path extends keyof Plans>(path: Path, query: QueryOf<Path>, enabled: boolean) {
  const route: keyof Plans = path;
  const wanted = JSON.stringify(query);
  const [asked] = useDebouncedValue(wanted, 150);
  const result = useQuery({
    queryKey: [path, asked],
    queryFn: () => bodyOf<unknown>(api.GET(route, { ...withQuery(JSON.parse(asked)), signal: requestDeadline() })),
    enabled: enabled && asked === wanted,
    placeholderData: keepPreviousData,
    gcTime: 0,
  });
  const known = result.dataUpdatedAt > 0;
  const failed = !known && result.errorUpdateCount > 0;
  const { data, error } = useOutcome({ data: failed ? undefined : result.data, error: result.error });
  return { plan: data as Plans[Path] | undefined, error, settled: asked === wanted && (known || failed) };
}

/** The server lists no more instances beside the selected ones. */
const maxOthers = 100;
/** More than these are folded away. */
const fewOthers = 5;

export function ServicePlan({ plan, alone }: { plan: Schemas['ServicePlan']; alone: boolean }) {
  const { group, service, serving, remaining, consumers, instances, fallsBackTo } = plan;
  const others = instances.filter(({ selected }) => !selected);
  return (
    <Stack className="panel" p="sm" gap={6}>
      <Box fw={500}>
        <UserText text={`${group} / ${service}`} max={maxName} />
      </Box>
      <Group gap="xs">
        <Status tone={remaining > 0 ? 'good' : fallsBackTo ? 'warn' : 'bad'}>
          {t('Available instances: {before} → {after}', {
            before: formatCount(serving),
            after: formatCount(remaining),
          })}
        </Status>
        <Status tone="plain">{t('Consumers: {n}', { n: formatCount(consumers) })}</Status>
        <Box ml="auto">
          <Hint>{t('Share')}</Hint>
        </Box>
      </Group>
      <Shares rows={instances.filter(({ selected }) => selected)} />
      {instances.some(({ ignoresWeight }) => ignoresWeight) && <Box c="var(--warn)">{whyNoShare()}</Box>}
      {others.length > 0 && (
        <details open={alone && others.length <= fewOthers}>
          <Box component="summary" fz="xs" c="dimmed">
            {t('Shares of the other instances')}
          </Box>
          <Shares rows={others} />
          {others.length >= maxOthers && (
            <Hint>
              {t('Only the first {n} are shown.', { n: others.length })} {t("The service's page has all.")}
            </Hint>
          )}
        </details>
      )}
    </Stack>
  );
}

function Shares({ rows }: { rows: Schemas['InstanceShare'][] }) {
  return rows.map((row) => (
    <Group key={`${row.cluster} ${formatAddress(row)}`} justify="space-between" gap="xs">
      <UserText text={formatAddress(row)} />
      {row.ignoresWeight ? (
        <span>–</span>
      ) : (
        <span>
          {formatShare(row.before)} → <b>{formatShare(row.after)}</b>
        </span>
      )}
    </Group>
  ));
}

const nameOf = (instance: Instance) => `${instance.group} / ${instance.service} ${formatAddress(instance)}`;

/** Runs a step for each item, also after a failure, and then throws an error that names every failure. */
async function each(items: Outcome[], step: (item: Outcome) => Promise<Outcome>) {
  const results: Outcome[] = [];
  const failures: string[] = [];
  for (const item of items) {
    try {
      results.push(await step(item));
    } catch (error) {
      if (items.length === 1) throw error;
      failures.push(`${nameOf(item.instance)}: ${sentence((error as Error).message)}`);
    }
  }
  if (failures.length === 0) return results;
  throw new Error(
    `${t('Changed: {n} of {total}.', { n: results.length, total: items.length })} ${failures.join('; ')}`,
  );
}

/** A wait takes no more instances. */
const maxAwaited = 64;

/** One wait for each service. It names the instances if the change has taken all of them out of traffic. */
function waitsFor(outcomes: Outcome[]): Awaited[] {
  const services = new Map(outcomes.map(({ instance }) => [serviceLink(instance), serviceKey(instance)]));
  return [...services].map(([id, key]) => {
    const own = outcomes.filter(({ instance }) => serviceLink(instance) === id);
    if (own.length > maxAwaited || !own.every(({ withdrawn }) => withdrawn)) return key;
    // The same address may go on serving in another cluster.
    const [cluster, another] = new Set(own.map(({ instance }) => instance.cluster));
    return {
      ...key,
      cluster: another ? undefined : cluster,
      instance: own.map(({ instance }) => formatAddress(instance)),
    };
  });
}

function reportOf(outcomes: Outcome[]): Report {
  const kept = outcomes.filter((outcome) => outcome.kept).map(({ instance }) => nameOf(instance));
  const undoable = outcomes.filter(({ undo }) => undo);
  return {
    undo: undoable.length > 0 ? async () => reportOf(await each(undoable, ({ undo }) => undo!())) : undefined,
    partly: kept.length > 0,
    text: kept.length > 0 && (
      <Box c="var(--warn)">
        <UserText text={t('Separate or earlier drains were kept: {names}', { names: kept.join(', ') })} max={600} />
      </Box>
    ),
    progress: <ConsumerProgress services={waitsFor(outcomes)} />,
  };
}
