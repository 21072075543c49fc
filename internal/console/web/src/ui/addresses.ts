/** An IP as text that sorts by value: IPv4, then IPv6, then host names. */
function ipKey(ip: string): string {
  if (/^\d+(\.\d+){3}$/.test(ip)) return `4${ip.replace(/\d+/g, (part) => part.padStart(3, '0'))}`;
  if (!ip.includes(':')) return `h${ip.replace(/\d+/g, (digits) => digits.padStart(10, '0'))}`;
  const [head = [], tail = []] = ip
    .replace(/^\[|\]$/g, '')
    .split('::')
    .map((half) => half.split(':').filter(Boolean));
  const zeros = Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('');
  return `6${[...head, ...zeros, ...tail].map((group) => group.toLowerCase().padStart(4, '0')).join('')}`;
}

function addressKey(address: string): string {
  const [, ip = address, port = ''] = /^(.*):(\d+)$/.exec(address) ?? [];
  return `${ipKey(ip)} ${port.padStart(5, '0')}`;
}

/** Sorts rows by their ip:port, as numbers. */
export function sortByAddress<Row>(rows: Row[], addressOf: (row: Row) => string): Row[] {
  return rows
    .map((row) => ({ row, key: addressKey(addressOf(row)) }))
    .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key))
    .map(({ row }) => row);
}

/** The IP of an address that may have a port, without brackets. */
export const hostOf = (address: string) =>
  /^\[(.*)\](?::\d+)?$/.exec(address)?.[1] ?? address.replace(/^([^:]+):\d+$/, '$1');
