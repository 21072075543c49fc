import { Box, Group, Stack, Text, Title } from '@mantine/core';
import { useDocumentTitle } from '@mantine/hooks';
import { useId, type ReactNode } from 'react';
import { Link } from 'wouter';
import { useHeadingFocus } from '../app/focus';
import { revealControls } from '../i18n/format';
import { Hint, maxName, UserText } from './text';

interface Frame {
  title: string;
  actions?: ReactNode;
  children: ReactNode;
}

/** A title of more characters is set smaller. */
const longTitle = 48;

interface PageProps extends Frame {
  subtitle?: ReactNode;
  /** Stands beside the title. */
  status?: ReactNode;
}

/** A page with its heading, which also names the browser tab. */
export function Page({ title, subtitle, status, actions, children }: PageProps) {
  useDocumentTitle(`${revealControls(title)} · rollcall`);
  useHeadingFocus();
  return (
    <Stack maw={1400} mx="auto">
      <Group justify="space-between" gap="2px 16px">
        <Group flex="1 1 320px" gap="2px 12px">
          <Title tabIndex={-1} fz={title.length > longTitle ? 'lg' : undefined}>
            <UserText text={title} max={maxName} />
          </Title>
          {status}
        </Group>
        <Box className="subtitle" c="dimmed" w="100%">
          {subtitle}
        </Box>
        <Group gap="xs" maw="100%" mt={{ base: 'xs', md: 0 }}>
          {actions}
        </Group>
      </Group>
      {children}
    </Stack>
  );
}

/** A titled region of a page. A note stands at its foot. */
export function Panel({ title, actions, note, id: anchor, children }: Frame & { note?: ReactNode; id?: string }) {
  const id = useId();
  return (
    <section id={anchor} className="panel" aria-labelledby={id}>
      <Group component="header" justify="space-between" gap="2px 16px">
        <Title order={2} id={id}>
          <UserText text={title} />
        </Title>
        <Group gap="xs">{actions}</Group>
      </Group>
      {children}
      {note && (
        <Box className="note">
          <Hint>{note}</Hint>
        </Box>
      )}
    </section>
  );
}

export function Empty({ children }: { children: ReactNode }) {
  return (
    <Box c="dimmed" ta="center" p="xl">
      {children}
    </Box>
  );
}

/** One figure with its label, which leads to the list of what it counts. */
export function Stat({ label, value, alarm, href }: { label: string; value: string; alarm?: boolean; href: string }) {
  return (
    <Box component={Link} href={href} className="panel stat" px="md" py="sm">
      <Text size="xs" c="dimmed" fw={500}>
        {label}
      </Text>
      <Text fz={24} fw={600} c={alarm ? 'var(--bad)' : undefined}>
        {value}
      </Text>
    </Box>
  );
}

/** Labelled values side by side. */
export function Facts({ facts }: { facts: [string, ReactNode][] }) {
  return (
    <dl className="panel facts">
      {facts.map(([label, value]) => (
        <div key={label}>
          <dt>{label}</dt>
          <dd>{value || '–'}</dd>
        </div>
      ))}
    </dl>
  );
}
