import { language, t } from '.';

export const formatCount = (n: number) => n.toLocaleString(language.get());

export const sumOf = (counts: Record<string, number>) => Object.values(counts).reduce((sum, n) => sum + n, 0);

/** Follows the name of one of total things. */
export const andMore = (total: number) => t('and {n} more', { n: formatCount(total - 1) });

export const formatShare = (share = 0) =>
  share.toLocaleString(language.get(), { style: 'percent', maximumSignificantDigits: 3 });

export const formatTime = (time: string) => new Date(time).toLocaleString(language.get(), { hourCycle: 'h23' });

/** Formats milliseconds in the largest unit of which there are at least two. */
export function formatDuration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return t('{n} s', { n: seconds });
  if (seconds < 2 * 3600) return t('{n} min', { n: Math.floor(seconds / 60) });
  if (seconds < 2 * 86400) return t('{n} h', { n: Math.floor(seconds / 3600) });
  return t('{n} d', { n: Math.floor(seconds / 86400) });
}

const unitMs: Record<string, number> = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/** Reads a duration of the API, such as "1m30s", as milliseconds. */
export function parseDuration(text = ''): number {
  const parts = [...text.matchAll(/([\d.]+)([^\d.]+)/g)];
  return parts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (unitMs[unit] ?? 0), 0);
}

export const formatAddress = ({ ip, port }: { ip: string; port: number }) =>
  ip.includes(':') && !ip.startsWith('[') ? `[${ip}]:${port}` : `${ip}:${port}`;

/** Formats a size in binary units. */
export function formatBytes(bytes: number): string {
  const unit = Math.min(4, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return `${formatCount(Number((bytes / 1024 ** unit).toFixed(1)))} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][unit]}`;
}

export const spellCharacter = (code: number) => `‹U+${code.toString(16).toUpperCase().padStart(4, '0')}›`;

/** Spells out control characters and invisible spaces, with which one name could pose as another. */
export const revealControls = (text: string) =>
  text.replace(/(?![\t\n\r])[\p{Bidi_Control}\p{Cc}\u200b\u2028\u2029\u2060\ufeff\u{e0000}-\u{e007f}]/gu, (c) =>
    spellCharacter(c.codePointAt(0) ?? 0),
  );
