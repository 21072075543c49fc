// Gray rules as people type and paste them.

const halfWidth = (text: string) => text.replace(/[，；：＝。]/g, (c) => ',;:=.'['，；：＝。'.indexOf(c)]!);

/** The addresses in a list with any usual separator, without ports and repeats. */
export function parseAddresses(text: string) {
  const items = halfWidth(text).split(/[\s,;、]+/);
  const hosts = items.map((item) => /^\[(.*)\](?::\d+)?$/.exec(item)?.[1] ?? item.replace(/^([^:]+):\d+$/, '$1'));
  return [...new Set(hosts.filter(Boolean))];
}

export function isAddress(text: string) {
  if (text.includes(':')) return /^[\da-f:.]+(%.+)?$/i.test(text) && URL.canParse(`http://[${text.split('%')[0]}]`);
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) < 256);
}

/** Labels in the server's spelling. Values may contain spaces, so only commas separate. */
export const spellLabels = (text: string) =>
  text
    .split(/[,，、]/)
    .map((label) => label.replace(/[=＝]/, '=').trim())
    .filter(Boolean)
    .join(',');

/** The addresses or labels that a rule in the server's spelling has, and another lacks. */
export function itemsBeyond(rule: string, other: string) {
  const known = new Set(other.split(','));
  return rule.split(',').filter((item) => !known.has(item));
}

export const sameItems = (a: string, b: string) => itemsBeyond(a, b).length + itemsBeyond(b, a).length === 0;
