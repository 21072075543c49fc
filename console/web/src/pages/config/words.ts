import type { Schemas } from '../../api/client';
import type { Version } from '../../api/configs';
import { t } from '../../i18n';
import { revealControls } from '../../i18n/format';

export const types = ['text', 'properties', 'yaml', 'json', 'xml', 'html', 'toml'] as const;

/** The type that the extension of a dataId stands for. */
export function typeOfName(dataId: string) {
  const extension = /\.(\w+)$/.exec(dataId.toLowerCase())?.[1];
  return types.find((type) => type === extension) ?? { yml: 'yaml', htm: 'html' }[extension ?? ''] ?? 'text';
}

/** Nacos' plug-in encrypts these in the client. */
export const isEncrypted = (dataId: string) => /^cipher-./.test(dataId);

/** The name of a gray content tells by what it selects its clients. */
export const grayKind = (name: string) => (name === 'beta' ? 'addresses' : name.startsWith('tag_') ? 'tag' : 'labels');

/** Which clients get a gray content. */
export function audienceOf({ name, rule = '' }: Schemas['ConfigGray']) {
  const phrases = { addresses: 'Addresses {rule}', tag: 'Tag {rule}', labels: 'Labels {rule}' } as const;
  return t(phrases[grayKind(name)], { rule });
}

export const authorOf = ({ author }: Version) => revealControls(author.user || author.address || '–');

export const revisionLabel = (version?: Version) =>
  version ? t('Revision {n}', { n: version.revision }) : t('No content');
