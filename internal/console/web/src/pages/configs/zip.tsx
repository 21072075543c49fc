// Loaded on demand.
import { api, bodyOf, withQuery } from '../../api/client';
import type { ConfigKey } from '../../api/configs';
import type { QueryOf } from '../../api/queries';
import { announce } from '../../change/announce';
import { translator } from '../../i18n';
import { formatCount } from '../../i18n/format';
import zh from '../../i18n/zh/exports';
import { saveFile } from '../../ui/download';
import { UserText } from '../../ui/text';
import { isAddress, parseAddresses } from '../config/rules';

const t = translator(zh);

export type Filter = Omit<QueryOf<'/configs/export'>, 'names'> & { namespace: string };

/** What the page shows: the ticked rows, or else what an address listens to, or else what the filters find. */
export interface Shown {
  filter: Filter;
  ticked: ConfigKey[];
  address: string;
}

async function listenedIn(namespace: string, text: string) {
  const [address = '', ...more] = parseAddresses(text);
  if (more.length > 0 || !isAddress(address)) throw new Error(t('Enter one whole IP address.'));
  const { items, total, unanswered } = await bodyOf(api.GET('/configs/listeners', withQuery({ address })));
  const keys = items.filter((item) => item.namespace === namespace && !item.missing);
  if (keys.length === 0)
    throw new Error(t('Nothing was exported: this address listens to no configuration of this namespace.'));
  const complete = !unanswered && total === items.length && items.every((item) => item.namespace === namespace);
  return { keys, complete };
}

function scopeOf({ filter, ticked, address }: Shown) {
  if (address) return t('those that {address} listens to', { address });
  if (ticked.length > 0) return t('the selected ones');
  return filter.search || filter.group || filter.content
    ? t('those that match the filters')
    : t('all that you may read');
}

export async function exportZip(shown: Shown) {
  const { filter, ticked, address } = shown;
  const { namespace } = filter;
  const { keys, complete } = address ? await listenedIn(namespace, address) : { keys: ticked, complete: true };
  const names = [...new Set(keys.map(({ group, dataId }) => `${group}/${dataId}`))];
  const { data, response } = await api.GET('/configs/export', {
    ...withQuery(names.length > 0 ? { namespace, names } : filter),
    querySerializer: { array: { style: 'form', explode: false } },
    parseAs: 'blob',
  });
  const count = Number(response.headers.get('X-Rollcall-Count'));
  const file = `configs-${namespace}.zip`;
  saveFile(file, data!);
  const partly = !complete || count < names.length;
  const facts = { file, namespace, n: formatCount(count), scope: scopeOf(shown) };
  const lines = [
    t('Configurations of namespace {namespace} in {file}: {n}, {scope}. Secrets are not masked.', facts),
    partly && t('Left out: what is in another namespace, has no formal content or could not be listed.'),
  ];
  announce(t('Export'), file, { text: <UserText text={lines.filter(Boolean).join(' ')} max={600} />, partly });
}
