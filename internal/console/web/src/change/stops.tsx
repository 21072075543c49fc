// The node decides what a change needs consent for. Every dialog with a plan shows that decision through this file.
import { Box, Checkbox, Group, Stack } from '@mantine/core';
import { useState } from 'react';
import type { Schemas } from '../api/client';
import { t, type Message } from '../i18n';
import { formatCount } from '../i18n/format';
import { sentence } from '../i18n/sentences';
import { Notice } from '../ui/status';
import { UserText } from '../ui/text';

export type Stop = Schemas['Stop'];

/** The node's lists in a plan. That of a 1.4.0 node has none. */
export interface Consent {
  errors?: Stop[];
  stops?: Stop[];
  questions?: Stop[];
  strictStops?: Stop[];
}

const labels: Record<string, Message> = {
  outage: 'Leave no available instance',
  failover: 'Send the consumers to the fallback',
  'stale-failover': 'Send the consumers to a stale mirror',
  'below-minimum': 'Fall below the minimum',
  'unknown-result': 'Go on although the result is unknown',
  'unknown-source': 'Use sources that have no service and may be mistyped',
  selector: 'Drain despite these warnings',
  syntax: 'Publish although applications may fail to load it',
  'later-change': 'Undo the later change',
  'undo-rollback': 'Undo the earlier rollback',
  'similar-namespace': 'Create a second namespace',
  'namespace-name': 'Use this ID although it is the name of another namespace',
  dependents: 'End all this with the namespace',
  'lost-canary': 'Go on although the canaries do not show that the text works',
  untried: 'Publish a text that no canary has passed',
};

/** The drain of a zone can meet a stop in thousands of services. */
const maxMessages = 10;

function Messages({ stops }: { stops: Stop[] }) {
  const others = stops.length - maxMessages;
  return (
    <>
      {stops.slice(0, maxMessages).map(({ message }, i) => (
        <div key={i}>
          <UserText text={sentence(message)} max={1200} />
        </div>
      ))}
      {others > 0 && t('and {n} more', { n: formatCount(others) })}
    </>
  );
}

/** Shows stops without asking for consent. */
export function StopWarnings({ stops = [] }: { stops?: Stop[] }) {
  if (stops.length === 0) return null;
  return (
    <Notice tone="warn">
      <Messages stops={stops} />
    </Notice>
  );
}

interface TickProps {
  name: string;
  stops: Stop[];
  checked: boolean;
  onChange: () => void;
}

/** One tick passes all stops of a name, as --allow does. */
function Tick({ name, stops, ...tick }: TickProps) {
  return (
    <Stack className="notice" data-tone="bad" role="group" aria-label={name} gap={6}>
      <Group justify="space-between" gap="xs">
        <Checkbox fw={500} label={t(labels[name] ?? 'Go on despite the warning')} {...tick} />
        <code>{name}</code>
      </Group>
      <Box c="var(--mantine-color-text)">
        <Messages stops={stops} />
      </Box>
    </Stack>
  );
}

/** What a person must tick before a plan is carried out. */
export function stopsToTick({ errors = [], stops = [], questions = [] }: Consent = {}) {
  return [...errors, ...stops, ...questions];
}

/** The field with the stops of a plan. Its ticks hold only as long as the stops and the change stay the same. */
export function useStops(plan: Consent | undefined, change: unknown) {
  const asked = stopsToTick(plan);
  const byName = [...Map.groupBy(asked, ({ name }) => name)];
  const about = JSON.stringify([change, asked]);
  const [given, setGiven] = useState({ about, names: [] as string[] });
  const ticked = given.about === about ? given.names : [];
  const toggle = (name: string) => {
    const names = ticked.includes(name) ? ticked.filter((other) => other !== name) : [...ticked, name];
    setGiven({ about, names });
  };
  const warnings = plan?.strictStops?.filter((stop) => !asked.some(({ message }) => message === stop.message));
  const field = plan && (
    <>
      {!plan.stops && (
        <Notice tone="warn">
          {t('This node is too old to say what a change would harm. Check the plan yourself.')}
        </Notice>
      )}
      <StopWarnings stops={warnings} />
      {byName.map(([name, stops]) => (
        <Tick key={name} name={name} stops={stops} checked={ticked.includes(name)} onChange={() => toggle(name)} />
      ))}
    </>
  );
  return { needed: asked.length > 0, missing: ticked.length < byName.length, field };
}
