import { Text } from '@mantine/core';
import { useForceUpdate, useInterval } from '@mantine/hooks';
import type { ReactNode } from 'react';
import { serverNow } from '../api/client';
import { t } from '../i18n';
import { formatDuration, formatTime, revealControls } from '../i18n/format';

/** The max of a UserText that shows a name whole. Dubbo's names differ at their end. */
export const maxName = 512;

/** Text that a client or another user chose: isolated from its neighbors, wrapped, and cut after max characters. */
export function UserText({ text = '', max = 120 }: { text?: string; max?: number }) {
  const cut = text.length > max;
  return (
    <bdi className="user-text" title={cut ? revealControls(text) : undefined}>
      {revealControls(cut ? `${text.slice(0, max)}…` : text)}
    </bdi>
  );
}

export function Hint({ children }: { children: ReactNode }) {
  return (
    <Text component="div" size="xs" c="dimmed">
      {children}
    </Text>
  );
}

/** The server's time in milliseconds; the component renders again every second. */
export function useNow() {
  useInterval(useForceUpdate(), 1000, { autoInvoke: true });
  return serverNow();
}

export function Ago({ time }: { time?: string }) {
  const now = useNow();
  if (!time) return '–';
  return (
    <time dateTime={time} title={formatTime(time)} style={{ whiteSpace: 'nowrap' }}>
      {t('{time} ago', { time: formatDuration(now - Date.parse(time)) })}
    </time>
  );
}

/** A name with a line of detail below it. */
export function Captioned({ text, caption }: { text?: string; caption?: string }) {
  return (
    <div>
      <UserText text={text} />
      <Hint>
        <UserText text={caption} max={maxName} />
      </Hint>
    </div>
  );
}
