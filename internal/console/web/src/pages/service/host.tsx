// The drain of a host and its end. Each is one request, which the node applies whole or not at all.
import { useQuery } from '@tanstack/react-query';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { readNow } from '../../api/present';
import { maxRows } from '../../api/queries';
import type { Report } from '../../change/announce';
import { basisOf } from '../../change/basis';
import { t } from '../../i18n';
import { ConsumerProgress } from './ConsumerProgress';
import { termsOf } from './present';
import { exceptionsOf, nameOf } from './reports';

/** An address in one namespace, or in all that the caller may read. */
export interface Host {
  ip: string;
  namespace?: string;
}

const progressOf = (host: Host & { ended?: boolean }) => <ConsumerProgress services={[{ host }]} />;

export async function drainHost(host: Host, spec: Schemas['DrainSpec'], reason: string): Promise<Report> {
  // A drain must not depend on these reads, which only its undo needs.
  const readDrains = () =>
    drainsOf(host).then(
      (all) => all.filter(endsWithHost),
      () => undefined,
    );
  const earlier = await readDrains();
  const request = { ...withQuery({ ...host, reason }), body: { ...spec, reason } };
  const { items } = await bodyOf(api.PUT('/host/drain', request));
  // The end of this drain would also end an earlier one of the host.
  const mine = earlier?.length === 0 ? (await readDrains())?.map(({ revision }) => revision) : undefined;
  const undo = async () => {
    const present = (await drainsOf(host)).filter(endsWithHost);
    if (present.some(({ revision }) => !mine?.includes(revision)))
      throw new Error(t('Someone else has changed this since, so it was not undone.'));
    return enableHost(host, t('Undo'));
  };
  return {
    ...exceptionsOf(items.filter(({ outcome }) => outcome !== 'drained')),
    progress: progressOf(host),
    undo: mine && undo,
  };
}

/** A drain with a time limit may be an earlier one that ends too soon, so the request is then repeated. */
export async function isHostDrained(host: Host) {
  const { items, next } = await readNow('/instances', { ...host, limit: maxRows });
  const drains = items.flatMap(({ override }) => (override?.enabled === false ? [override] : []));
  const all =
    items.length > 0 &&
    !next &&
    drains.length === items.length &&
    drains.filter(endsWithHost).every(({ until }) => !until);
  return all && { ...exceptionsOf(drains.filter((drain) => !endsWithHost(drain))), progress: progressOf(host) };
}

/** Also ends the drains of instances that are absent by now. Separate drains stay. */
async function enableHost(host: Host, reason: string): Promise<Report> {
  const { items } = await bodyOf(api.DELETE('/host/drain', withQuery({ ...host, reason })));
  const kept = items.filter(({ outcome }) => outcome === 'kept');
  const disabled = items.filter(({ outcome, disabled }) => disabled && outcome !== 'kept');
  return {
    ...exceptionsOf(kept, disabled),
    progress: progressOf({ ...host, ended: true }),
  };
}

async function drainsOf(host: Host) {
  const { items } = await readNow('/overrides', { ...host, limit: maxRows });
  return items.filter(({ enabled }) => enabled === false);
}

const endsWithHost = ({ drain }: Schemas['Override']) => drain?.host ?? true;

/** The end of a host's drain. It rests on the drains that the host had when the dialog opened. */
export function useHostEnable(host: Host) {
  const read = () => drainsOf(host);
  const seen = useQuery({ queryKey: ['drains', host], queryFn: read, gcTime: 0, refetchInterval: false });
  const basis = basisOf({
    seen: seen.data,
    key: 'host',
    read,
    values: (drains) => Object.fromEntries(drains.filter(endsWithHost).map((one) => [nameOf(one), termsOf(one)])),
    isMine: (left = []) =>
      !left.some(endsWithHost) && { ...exceptionsOf(left), progress: progressOf({ ...host, ended: true }) },
  });
  // A repair must not depend on that first read.
  return { invalid: seen.isPending, basis: seen.data && basis, apply: (reason: string) => enableHost(host, reason) };
}
