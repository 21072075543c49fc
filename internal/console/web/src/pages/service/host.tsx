// The drain of a host and its end. Each is one request, which the node applies whole or not at all.
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import type { Report } from '../../change/announce';
import { t } from '../../i18n';
import { ConsumerProgress } from './ConsumerProgress';
import { exceptionsOf } from './reports';

/** An address in one namespace, or in all that the caller may read. */
export interface Host {
  ip: string;
  namespace?: string;
}

export async function drainHost(host: Host, spec: Schemas['DrainSpec'], reason: string): Promise<Report> {
  const request = { ...withQuery({ ...host, reason }), body: { ...spec, reason } };
  const { items } = await bodyOf(api.PUT('/host/drain', request));
  const kept = items.filter(({ outcome }) => outcome !== 'drained');
  // The end of this drain would also end an earlier one of the host.
  const undoable = !kept.some(({ override }) => override?.drain?.host);
  return {
    ...exceptionsOf(kept),
    progress: <ConsumerProgress services={[{ host }]} />,
    undo: undoable ? () => enableHost(host, t('Undo')) : undefined,
  };
}

/** Also ends the drains of instances that are absent by now. Separate drains stay. */
export async function enableHost(host: Host, reason: string): Promise<Report> {
  const { items } = await bodyOf(api.DELETE('/host/drain', withQuery({ ...host, reason })));
  const kept = items.filter(({ outcome }) => outcome === 'kept');
  const disabled = items.filter(({ outcome, disabled }) => disabled && outcome !== 'kept');
  return {
    ...exceptionsOf(kept, disabled),
    progress: <ConsumerProgress services={[{ host: { ...host, ended: true } }]} />,
  };
}
