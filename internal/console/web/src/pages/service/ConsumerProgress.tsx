import { Box, Group, Progress, Stack } from '@mantine/core';
import { useEffect, useState } from 'react';
import { api, bodyOf, isRefusal, withQuery, type Schemas } from '../../api/client';
import { requestDeadline, type QueryOf } from '../../api/queries';
import { useReadsAllServices } from '../../api/session';
import type { ServiceKey } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { t, type Message } from '../../i18n';
import { formatCount } from '../../i18n/format';
import { sentence } from '../../i18n/sentences';
import { hostOf } from '../../ui/addresses';
import { HostAnchor } from '../../ui/anchors';
import { ErrorNotice, Notice, Status } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import { Incomplete, whyOf } from './consumers';
import { hasEnded, sumUp } from './progress';

type Subscriber = Schemas['Subscriber'];

/** With a selector, a host, or instances as ip:port, the wait asks whether anybody can still call them; otherwise, who lacks a change. */
export type Awaited =
  | (ServiceKey & { instance?: string[]; cluster?: string })
  | QueryOf<'/standing-drain/wait'>
  | (QueryOf<'/fallback/wait'> & { source: string[]; service?: never })
  | { host: QueryOf<'/host/drain/wait'>; service?: never };

const exemptions: Record<NonNullable<Subscriber['leftOutAs']>, Message> = {
  exited: 'has exited',
  single_read: 'read the list only once',
  closed: 'closed its connection',
  replaced: 'replaced by a client at the same address',
  not_resubscribed: 'reconnected, but has not subscribed again',
  never_served: 'refused, and not known to have a list',
  vanished: 'has vanished',
  silent: 'has fallen silent',
  app: 'left out by application',
  agent: 'left out by agent',
  network: 'left out by network',
};

/** How many consumers that are behind, or left out, are named. */
const maxNamed = 5;
/** A page has more room than a notification. */
const maxNamedOnPage = 100;
const retryMs = 2000;
const pause = () => new Promise((resolve) => setTimeout(resolve, retryMs));
/** The page waits without a limit, so new subscribers get their time to acknowledge although each request is short. */
const headers = { 'X-Rollcall-Wait-Timeout': '5m' };

function wait(awaited: Awaited, query: { revision?: number; timeout: string; limit: number }, signal: AbortSignal) {
  const options = <const Query extends object>(of: Query) => ({ ...withQuery({ ...of, ...query }), headers, signal });
  if ('host' in awaited) return api.GET('/host/drain/wait', options(awaited.host));
  if ('select' in awaited) return api.GET('/standing-drain/wait', options(awaited));
  if ('source' in awaited) return api.GET('/fallback/wait', options(awaited));
  return api.GET('/subscribers/wait', options({ ...awaited, service: [awaited.service] }));
}

/** Waits for the services in turn, since a browser has only six connections to a node. A lasting wait begins anew after its end. */
function useRollouts(services: Awaited[], limit: number, lasting: boolean) {
  const [state, setState] = useState<{ rollouts?: Schemas['Rollout'][]; error?: Error }>({});
  useEffect(() => {
    const stop = new AbortController();
    const rollouts: Schemas['Rollout'][] = [];
    const look = async () => {
      const slowest = rollouts.findIndex((rollout) => !hasEnded(rollout));
      for (const [i, service] of services.entries()) {
        if (hasEnded(rollouts[i])) continue;
        const query = {
          revision: rollouts[i]?.revision,
          timeout: i === slowest ? '1s' : '0s',
          limit,
        };
        const signal = AbortSignal.any([stop.signal, requestDeadline()]);
        rollouts[i] = await bodyOf(wait(service, query, signal));
      }
    };
    const follow = async () => {
      while (!stop.signal.aborted) {
        try {
          await look();
          setState({ rollouts: [...rollouts] });
          if (!rollouts.some(hasEnded)) continue;
          if (lasting) {
            rollouts.length = 0;
            await pause();
          } else if (rollouts.every(hasEnded)) return;
        } catch (error) {
          if (stop.signal.aborted) return;
          setState((before) => ({ ...before, error: error as Error }));
          if (isRefusal(error) && !lasting) return;
          await pause();
        }
      }
    };
    void follow();
    return () => stop.abort();
  }, [services, limit, lasting]);
  return state;
}

interface Props {
  services: Awaited[];
  /** For a page, which goes on looking. */
  lasting?: boolean;
  /** The waits cover less than the reader is after, so their success is not green. */
  partial?: boolean;
}

/** Follows the consumers until the wait for each service has succeeded or failed. */
export function ConsumerProgress({ services, lasting = false, partial }: Props) {
  const limit = lasting ? maxNamedOnPage : maxNamed;
  const { rollouts, error } = useRollouts(services, limit, lasting);
  const host = services[0] && 'host' in services[0] ? services[0].host : undefined;
  const readsAll = useReadsAllServices();
  const unseen = host && !readsAll;
  const { done, current, total, behind, incomplete, lost, links, warnings, failures, leftOut, leftOutTotal } = sumUp(
    rollouts ?? [],
  );
  const named = behind.slice(0, limit);
  const unnamed = total - current - named.length;
  const label = t('{n} of {total} consumers up to date', { n: formatCount(current), total: formatCount(total) });
  const success = partial || unseen || host?.namespace ? 'done for a part' : 'done';
  const progress = rollouts && done && !error ? success : 'waiting';
  const state = failures.length > 0 ? 'failed' : progress;
  const tone = ({ failed: 'bad', done: 'good', 'done for a part': 'plain', waiting: 'warn' } as const)[state];
  const several = services.length > 1 || !services[0]?.service;
  const remembered = leftOutTotal > 0 || rollouts?.some(({ remembersVanished }) => remembersVanished);
  return (
    <Stack gap={6} role="group" aria-label={t('Progress')}>
      <Group gap="xs">
        <Status tone={tone}>{t(state)}</Status>
        {rollouts && (total > 0 || state !== 'failed') && (
          <Box c="var(--mantine-color-text)">
            {total > 0 ? label : t(remembered ? 'No consumer to wait for' : 'No known consumers')}
          </Box>
        )}
      </Group>
      {total > 0 && (
        <Progress
          size="sm"
          color={tone === 'plain' ? 'gray' : `var(--${tone})`}
          value={(100 * current) / total}
          aria-label={label}
        />
      )}
      {failures.map(({ service, text }, i) => (
        <Notice key={i} tone="bad">
          {several && service && <UserText text={`${service}: `} />}
          <UserText text={sentence(text)} max={600} />
        </Notice>
      ))}
      {named.map((one, i) => (
        <Box key={i} fz="xs" c={one.overdue ? 'var(--bad)' : undefined}>
          <Named consumer={one} withService={several} why={whyOf(one) || t('behind')} />
        </Box>
      ))}
      {unnamed > 0 && <Hint>{t('Others that are behind: {n}', { n: formatCount(unnamed) })}</Hint>}
      <LeftOut consumers={leftOut} total={leftOutTotal} withService={several} />
      {links.length > 0 && (
        <Notice tone="warn">
          <UserText
            text={t('Links whose other cluster has not confirmed the change: {names}', { names: links.join(', ') })}
            max={600}
          />
        </Notice>
      )}
      <Incomplete reasons={incomplete} />
      {lost.length > 0 && (
        <Notice tone="warn">
          <UserText text={t('These nodes are silent and were left out: {ids}', { ids: lost.join(', ') })} max={600} />
        </Notice>
      )}
      {warnings.map(({ text, services }) => (
        <Notice key={text} tone="warn">
          {services[0] && (
            <>
              <UserText text={services.join(', ')} />:{' '}
            </>
          )}
          <UserText text={sentence(text)} max={600} />
        </Notice>
      ))}
      <ErrorNotice error={error ?? null} />
      {unseen && <Hint>{t('Figures cover the services that your account may read.')}</Hint>}
      {host?.namespace && (
        <Hint>
          {t('This covers one namespace. The page of the host covers all:')} <HostAnchor address={host.ip} />
        </Hint>
      )}
      <Hint>{t('Caches behind the SDK and DNS caches are not seen.')}</Hint>
    </Stack>
  );
}

function Named({ consumer, withService, why }: { consumer: Subscriber; withService: boolean; why: string }) {
  const { address, application, app, agent, namespace, service, link } = consumer;
  const label = useNamespaceLabel();
  // An application without a name is named by its host, which stands here already.
  const name = application && application !== hostOf(address) ? application : (app ?? agent);
  return (
    <>
      <UserText text={address} /> <UserText text={name} max={40} />
      {link && <UserText text={` · ${t('link {link}', { link })}`} />}
      {withService && <UserText text={` · ${service} (${label(namespace)})`} />} · {why}
    </>
  );
}

/** The consumers that the wait does not cover. Each reason gets its own names, so that many exits cannot hide a silent one. */
function LeftOut({ consumers, total, withService }: { consumers: Subscriber[]; total: number; withService: boolean }) {
  return (
    total > 0 && (
      <Hint>
        {t('Not waited for: {n}', { n: formatCount(total) })}
        {Object.entries(exemptions).map(([as, why]) =>
          consumers
            .filter(({ leftOutAs }) => leftOutAs === as)
            .slice(0, maxNamed)
            .map((one, i) => (
              <div key={i}>
                <Named consumer={one} withService={withService} why={t(why)} />
              </div>
            )),
        )}
      </Hint>
    )
  );
}
