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

export const authorOf = ({ author }: Pick<Version, 'author'>) => revealControls(author.user || author.address || '–');

export const revisionLabel = (version?: Version) =>
  version ? t('Revision {n}', { n: version.revision }) : t('No content');

/** What kind of write made a version. */
export function describeVersion({ gray, deleted, replaces, kind, from = 0, fromGray = '' }: Version) {
  if (deleted) return gray ? t('Gray release {name} ended', { name: gray.name }) : t('Deleted');
  const kinds = {
    rollback: t('Rolled back to {n}', { n: from }),
    restore: t('Restored from {n}', { n: from }),
    promote: t('Promoted {name}', { name: fromGray }),
    clone: t('Cloned from {n}', { n: from }),
  };
  const parts = [gray && t('Gray content {name}', { name: gray.name }), kind && kinds[kind]];
  return parts.filter(Boolean).join(': ') || t(replaces ? 'Published' : 'Created');
}
