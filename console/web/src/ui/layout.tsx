import { Box, Group, Stack, Text, Title } from '@mantine/core';
import { useDocumentTitle } from '@mantine/hooks';
import { useId, type ReactNode } from 'react';
import { revealControls } from '../i18n/format';
import { maxName, UserText } from './text';

interface Frame {
  title: string;
  actions?: ReactNode;
  children: ReactNode;
}

/** A title of more characters is set smaller. */
const longTitle = 48;

/** A page with its heading, which also names the browser tab. */
export function Page({ title, subtitle, actions, children }: Frame & { subtitle?: ReactNode }) {
  useDocumentTitle(`${revealControls(title)} · rollcall`);
  return (
    <Stack maw={1400} mx="auto">
      <Group justify="space-between">
        <Box flex="1 1 320px">
          <Title fz={title.length > longTitle ? 'lg' : undefined}>
            <UserText text={title} max={maxName} />
          </Title>
          <Box c="dimmed" mt={2}>
            {subtitle}
          </Box>
        </Box>
        <Group gap="xs">{actions}</Group>
      </Group>
      {children}
    </Stack>
  );
}

/** A titled region of a page. */
export function Panel({ title, actions, children }: Frame) {
  const id = useId();
  return (
    <section className="panel" aria-labelledby={id}>
      <Group component="header" justify="space-between">
        <Title order={2} id={id}>
          <UserText text={title} />
        </Title>
        <Group gap="xs">{actions}</Group>
      </Group>
      {children}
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

/** One figure with its label. */
export function Stat({ label, value, alarm }: { label: string; value: string; alarm?: boolean }) {
  return (
    <Box className="panel" px="md" py="sm" role="group" aria-label={label}>
      <Text size="xs" c="dimmed" fw={500}>
        {label}
      </Text>
      <Text fz={24} fw={600} c={alarm ? 'var(--bad)' : undefined}>
        {value}
      </Text>
    </Box>
  );
}
