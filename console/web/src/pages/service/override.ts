import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { serviceKey } from '../../app/location';
import { t } from '../../i18n';
import { formatAddress } from '../../i18n/format';

type Instance = Schemas['Instance'];
type Spec = Schemas['OverrideSpec'];

export function instanceKey(instance: Instance) {
  const { cluster, ip, port } = instance;
  return { ...serviceKey(instance), cluster, ip, port };
}

export const instanceId = (instance: Instance) => JSON.stringify(instanceKey(instance));

export const sameInstance = (a: Instance, b: Instance) => instanceId(a) === instanceId(b);

/** The override in force, as the body that would set it again. */
function currentSpec({ override }: Instance): Spec {
  const { weight, enabled, metadata, reason, until } = override ?? {};
  return { weight, enabled, metadata, reason, until };
}

/** Sets an override, or clears it when nothing is left of it. The server refuses if it is no longer at revision. */
async function write(instance: Instance, body: Spec, revision: number, reason: string) {
  const options = { ...withQuery({ ...instanceKey(instance), reason }), headers: { 'If-Match': `"${revision}"` } };
  if (body.weight === undefined && body.enabled === undefined && Object.keys(body.metadata ?? {}).length === 0) {
    await api.DELETE('/override', options);
    return { revision: 0 };
  }
  const { changed, index } = await bodyOf(api.PUT('/override', { ...options, body }));
  return { revision: changed ? index : revision };
}

/** The props of a ChangeDialog that changes some fields of an override, and can restore the previous one. */
export function overrideChange(instance: Instance, fields: Spec) {
  const before = currentSpec(instance);
  return {
    subject: formatAddress(instance),
    apply: (reason: string) =>
      write(instance, { ...before, ...fields, reason }, instance.override?.revision ?? 0, reason),
    undo: ({ revision }: { revision: number }) => write(instance, before, revision, t('Undo')),
  };
}
