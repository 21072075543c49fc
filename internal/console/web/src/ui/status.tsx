import { Box, Group, Loader } from '@mantine/core';
import { CircleAlert, CircleCheck, Info, TriangleAlert } from 'lucide-react';
import type { ReactNode } from 'react';
import { isRefusal } from '../api/client';
import { t } from '../i18n';
import { errorText } from '../i18n/errors';
import { Empty } from './layout';
import { UserText } from './text';

export type Tone = 'good' | 'warn' | 'bad' | 'plain';

export const toneIcons = { good: CircleCheck, warn: TriangleAlert, bad: CircleAlert, plain: Info };

/** A state in words; the color only repeats it. */
export function Status({ tone, children }: { tone: Tone; children: ReactNode }) {
  return (
    <span className="status" data-tone={tone}>
      {children}
    </span>
  );
}

export function Notice({ tone, children }: { tone: Tone; children: ReactNode }) {
  const Icon = toneIcons[tone];
  return (
    <Group className="notice" data-tone={tone} role={tone === 'bad' ? 'alert' : 'status'} wrap="nowrap" gap="sm">
      <Icon size={18} />
      <Box fw={500}>{children}</Box>
    </Group>
  );
}

export function ErrorNotice({ error }: { error: Error | null }) {
  return (
    error && (
      <Notice tone="bad">
        <UserText text={errorText(error)} max={600} />
      </Notice>
    )
  );
}

interface LoadedProps<T> {
  query: { data: T | undefined; error: Error | null };
  children: (data: T) => ReactNode;
}

/** Renders the data of a query. The last data stays during an outage, but not after a refusal such as 404. */
export function Loaded<T>({ query: { data, error }, children }: LoadedProps<T>) {
  if (data !== undefined && !isRefusal(error)) return children(data);
  if (error)
    return (
      <Box p="md">
        <ErrorNotice error={error} />
      </Box>
    );
  return <Loading />;
}

export function Loading() {
  return (
    <Empty>
      <Loader size="sm" role="img" aria-label={t('Loading')} />
    </Empty>
  );
}
