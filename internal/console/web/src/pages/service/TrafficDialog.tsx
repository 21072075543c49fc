import { Box, Group, Stack } from '@mantine/core';
import type { ReactNode } from 'react';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { refresh, requestDeadline, type QueryOf } from '../../api/queries';
import { serviceLink } from '../../app/location';
import { useMayUseServices } from '../../api/session';
import { useNamespaceLabel } from '../../app/namespaces';
import type { Report } from '../../change/announce';
import type { BasedChange, Condition } from '../../change/basis';
import { ChangeDialog } from '../../change/ChangeDialog';
import { stopsToTick, useStops, type Consent } from '../../change/stops';
import { t } from '../../i18n';
import { formatAddress, formatCount, formatShare } from '../../i18n/format';
import { Loading, Status } from '../../ui/status';
import { Hint, maxName, UserText } from '../../ui/text';
import { Switches } from './borrowed';
import { Incomplete } from './consumers';
import type { Host } from './host';
import type { Planned } from './override';
import { usePlan } from './plans';
import { instanceKey, type InstanceKey } from './present';
import { whyNoShare } from './Share';

interface Props extends BasedChange<Report> {
  name: string;
  action: string;
  effect?: string;
  danger?: boolean;
  invalid?: boolean;
  /** The change brings traffic back, so it needs no tick if its plan cannot be read. */
  repair?: boolean;
  target: InstanceKey | Host;
  /** What the change makes of the instances. */
  planned: Planned;
  children?: ReactNode;
}

/** What stands in for the node's decision if there is none. */
function withoutPlan(error: Error, repair?: boolean): Consent {
  const text = t('The plan could not be read. This change may leave a service without an available instance.');
  const unknown = [{ name: 'unknown-result', message: `${text} ${error.message}` }];
  return repair ? { stops: [], strictStops: unknown } : { stops: unknown };
}

/** The plan on the screen is up to a poll old, and a colleague may have drained the other instance since. */
async function expectNoNewStop(query: QueryOf<'/drain/plan'>, shown: Consent) {
  const request = { ...withQuery(query), signal: requestDeadline() };
  const present = await bodyOf(api.GET('/drain/plan', request)).catch(() => shown);
  const ticked = stopsToTick(shown).map(({ message }) => message);
  if (stopsToTick(present).every(({ message }) => ticked.includes(message))) return;
  await refresh();
  throw new Error(t('The plan has changed meanwhile, so nothing was sent. Check it again.'));
}

/** Every change of instances passes through this dialog: it shows what remains, and the node's stops. */
export function TrafficDialog({ target, planned, repair, invalid, apply, children, ...frame }: Props) {
  const instance = 'service' in target ? target : undefined;
  const scope = instance ? instanceKey(instance) : { namespace: target.namespace, ip: target.ip, host: true };
  const query = { ...scope, ...planned };
  const { plan, error, settled } = usePlan('/drain/plan', query, !invalid);
  const stops = useStops(error ? withoutPlan(error, repair) : plan, query);
  const checkAndApply = async (reason: string, condition: Condition) => {
    if (plan && !error) await expectNoNewStop(query, plan);
    return apply(reason, condition);
  };
  const label = useNamespaceLabel();
  const everywhere = t(useMayUseServices('r', '*') ? 'All namespaces' : 'Only the services that you may read');
  const namespace = target.namespace ? label(target.namespace) : everywhere;
  const place = instance ? `${namespace} / ${instance.group} / ${instance.service}` : namespace;
  return (
    <ChangeDialog
      {...frame}
      subject={instance ? formatAddress(instance) : target.ip}
      place={<UserText text={place} max={2 * maxName} />}
      danger={frame.danger || stops.needed}
      invalid={invalid || !settled || stops.missing}
      apply={checkAndApply}
      report={(report) => report}
    >
      {children}
      <Stack role="group" aria-label={t('Plan')} aria-busy={!settled} gap="xs" opacity={plan && !settled ? 0.6 : 1}>
        {plan?.services.map((service) => (
          <ServicePlan
            key={serviceLink(service)}
            plan={service}
            alone={plan.services.length === 1}
            placed={!target.namespace}
          />
        ))}
        <Switches plan={plan} />
        {!plan && !error && <Loading />}
        <Incomplete reasons={plan?.incomplete} />
        <Hint>
          {t(
            'A weight is relative to the others. The Nacos SDKs obey weights when they pick an instance, Spring Cloud only with its Nacos load balancer, and Dubbo does not.',
          )}
        </Hint>
        {stops.field}
      </Stack>
    </ChangeDialog>
  );
}

/** The server lists no more instances beside the selected ones. */
const maxOthers = 100;
/** More than these are folded away. */
const fewOthers = 5;

interface ServiceProps {
  plan: Schemas['ServicePlan'];
  alone: boolean;
  /** Names the namespace too. */
  placed?: boolean;
}

export function ServicePlan({ plan, alone, placed }: ServiceProps) {
  const { namespace, group, service, serving, remaining, consumers, instances, fallsBackTo } = plan;
  const others = instances.filter(({ selected }) => !selected);
  return (
    <Stack className="panel" p="sm" gap={6}>
      <Box fw={500}>
        {placed && <UserText text={`${namespace} / `} />}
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
      {plan.protected && (
        <Box c="var(--warn)">{t('The protect threshold is then reached, so unhealthy instances get calls too.')}</Box>
      )}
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
