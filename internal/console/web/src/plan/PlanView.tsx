import { Box, Button, Checkbox, Group, Stack } from '@mantine/core';
import { useState } from 'react';
import type { Schemas } from '../api/client';
import { useSnapshot } from '../api/configs';
import type { Stop } from '../change/stops';
import { language, t } from '../i18n';
import { formatCount, formatTime } from '../i18n/format';
import { attributeLines, Comparison } from '../pages/config/Comparison';
import { Unanswered } from '../pages/config/Rollout';
import { authorOf } from '../pages/config/words';
import { DataTable, type Column } from '../ui/DataTable';
import { Loaded, Notice, Status } from '../ui/status';
import { Ago, Hint, maxName, UserText } from '../ui/text';
import { readReplaced, type Entry, type Plan } from './planner';
import { widens, type Step, type Warning } from './steps';
import { endOf, movesOf, outcomes, reachOf, stayOf, warningOf } from './words';

interface Tick {
  checked: boolean;
  onChange: () => void;
}

interface Props {
  plan: Plan;
  list?: boolean;
  /** The stops that stand below the plan. */
  asked: Stop[];
  /** The check box of an entry that is carried out only if the user ticks it. */
  overwrite: (entry: Entry) => Tick | undefined;
}

export function PlanView({ plan, list, asked, overwrite }: Props) {
  const only = list ? undefined : plan.entries[0];
  const tick = only && overwrite(only);
  return (
    <>
      {plan.namespaces.map((target) => target.new && <NewNamespace key={target.id} {...target} />)}
      {only ? <Details entry={only} asked={asked} /> : <Entries entries={plan.entries} overwrite={overwrite} />}
      {(plan.writes ?? 1) > 1 && (
        <Notice tone="warn">
          {t('This import takes {n} steps. If one fails, import again.', { n: plan.writes! })}
        </Notice>
      )}
      <Unanswered members={plan.unanswered} />
      {tick && <Checkbox label={t('Overwrite the configuration that exists')} {...tick} />}
    </>
  );
}

function NewNamespace({ id, similarTo }: Schemas['ConfigTarget']) {
  const text = similarTo
    ? t('Namespace {id} is new, and differs from {other} only in case.', { id, other: similarTo })
    : t('Namespace {id} is new.', { id });
  return (
    <Notice tone="warn">
      <UserText text={text} max={maxName} />
    </Notice>
  );
}

/** The dialog shows the other warnings once for all entries, or as the gray contents that stay. */
const isOfEntry = (warning: Warning) =>
  warning.code !== 'similar-namespace' && !warning.draft && warning.code !== 'leftover-beta';

/** A stop has the message of its warning, so only a translation adds something to it. */
function repeatsStop(warning: Warning, step: Step, asked: Stop[]) {
  const translated = language.get() !== 'en' && !warningOf(warning, step).includes(warning.message);
  return !translated && asked.some(({ message }) => message.includes(warning.message));
}

const toneOf = (warning: Warning) => (warning.code === 'note' && !warning.revision ? 'plain' : 'warn');

/** All that a plan says about one configuration. */
function Details({ entry, asked }: { entry: Entry; asked: Stop[] }) {
  const { step, reason, outcome } = entry;
  const reach = step && outcome !== 'unchanged' && !reason && reachOf(step);
  return (
    <>
      {reason && (
        <Notice tone="bad">
          <UserText text={reason} max={600} />
        </Notice>
      )}
      {step && entry.read && !step.hidden && <Difference {...entry} step={step} read={entry.read} />}
      {step && !reason && (
        <Stack gap={2}>
          <UserText text={replacementOf(step)} max={maxName} />
          {movesOf(step).map((text) => (
            <b key={text}>
              <UserText text={text} max={20_000} />
            </b>
          ))}
          {reach && <b>{reach}</b>}
          {step.canaries && (
            <b>{t('Listeners that have the gray text: {n}.', { n: formatCount(step.canaries.holders) })}</b>
          )}
        </Stack>
      )}
      {entry.ends?.map((version) => (
        <Notice key={version.revision} tone="warn">
          <UserText text={endOf(version)} max={maxName} />
        </Notice>
      ))}
      {step?.stays?.map((stay) => (
        <Notice key={stay.name} tone="warn">
          <UserText text={stayOf(stay, true)} max={maxName} />
        </Notice>
      ))}
      {step?.warnings?.map(
        (warning, i) =>
          isOfEntry(warning) &&
          !repeatsStop(warning, step, asked) && (
            <Notice key={i} tone={toneOf(warning)}>
              <UserText text={warningOf(warning, step)} max={600} />
            </Notice>
          ),
      )}
    </>
  );
}

function replacementOf({ replaces, hidden, outcome, gray }: Step) {
  if (hidden) return t('Your account may not read what this replaces.');
  if (outcome === 'unchanged') return t('Nothing differs from what is published.');
  if (!replaces)
    return outcome === 'deleted'
      ? ''
      : gray
        ? t('Starts gray release {name}.', { name: gray.name })
        : t('Creates the configuration.');
  const values = { n: replaces.revision, user: authorOf(replaces), time: formatTime(replaces.time) };
  return outcome === 'deleted'
    ? t('Deletes revision {n}, by {user}, {time}.', values)
    : t('Replaces revision {n}, by {user}, {time}.', values);
}

function Difference({ step, read, readOld }: Entry & Required<Pick<Entry, 'step' | 'read'>>) {
  const { namespace, group, dataId, gray, replaces, source, md5 } = step;
  const name = ['difference', namespace, group, dataId, Boolean(gray), replaces?.revision, source?.revision, md5];
  const pair = useSnapshot([...name, widens(step), step.asOf, step.attributes], () =>
    Promise.all([readOld ? readOld() : readReplaced(step), read()]),
  );
  return (
    <Loaded query={pair}>{([before, after]) => <Comparison group={group} before={before} after={after} />}</Loaded>
  );
}

const order = Object.keys(outcomes) as Entry['outcome'][];

/** A table of the entries, those that need attention first, and the details of the one that the user opens. */
function Entries({ entries, overwrite }: Pick<Plan, 'entries'> & Pick<Props, 'overwrite'>) {
  const rows = order.flatMap((outcome) => entries.filter((entry) => entry.outcome === outcome));
  // A draft brings its old texts along, and its reviewer has not seen the change yet.
  const [open, setOpen] = useState(rows.find(({ readOld }) => readOld)?.name);
  const outcomeOf = (entry: Entry) => (overwrite(entry)?.checked === false ? 'skipped' : entry.outcome);
  const groups = order.map((outcome) => ({
    ...outcomes[outcome],
    of: entries.filter((e) => outcomeOf(e) === outcome),
  }));
  const opened = entries.find(({ name, read }) => read && name === open);
  const columns: Column<Entry>[] = [
    { title: 'Name', cell: (entry) => <Remarks {...entry} /> },
    {
      title: 'Plan',
      brief: true,
      cell: (entry) => {
        const { label, tone } = outcomes[entry.outcome];
        const tick = overwrite(entry);
        return tick ? <Checkbox size="xs" label={t(label)} {...tick} /> : <Status tone={tone}>{t(label)}</Status>;
      },
    },
    {
      title: 'Present revision',
      brief: true,
      cell: ({ step }) =>
        step?.replaces && (
          <>
            {step.replaces.revision} · <UserText text={authorOf(step.replaces)} /> · <Ago time={step.replaces.time} />
          </>
        ),
    },
    {
      title: 'Reaches',
      brief: true,
      cell: ({ step, reason }) =>
        !reason &&
        step?.listeners &&
        t('{n} of {total} listeners', { n: step.listeners.reached, total: step.listeners.total }),
    },
    {
      title: 'Actions',
      brief: true,
      hidden: !entries.some(({ read }) => read),
      cell: ({ name, read }) =>
        read && (
          <Button
            size="compact-xs"
            variant={name === open ? 'filled' : 'default'}
            aria-expanded={name === open}
            onClick={() => setOpen(name === open ? undefined : name)}
          >
            {t('Diff')}
          </Button>
        ),
    },
  ];
  return (
    <>
      <Group gap="xs">
        {groups.map(
          ({ label, tone, of }) =>
            of.length > 0 && <Status key={label} tone={tone}>{`${t(label)}: ${formatCount(of.length)}`}</Status>,
        )}
      </Group>
      <div className="panel" tabIndex={0} style={{ maxHeight: '32dvh', overflowY: 'auto' }}>
        <DataTable rows={rows} columns={columns} rowKey={(entry) => String(rows.indexOf(entry))} />
      </div>
      {opened && (
        <>
          <b>
            <UserText text={opened.name} max={maxName} />
          </b>
          <Difference key={opened.name} {...opened} step={opened.step!} read={opened.read!} />
        </>
      )}
    </>
  );
}

/** The name of an entry, and below it why it is left out and what to know about it. */
function Remarks({ name, reason, step, ends = [] }: Entry) {
  const stays = reason ? [] : (step?.stays ?? []).map((stay) => stayOf(stay, true));
  const attributes = step && !reason ? attributeLines(step) : [];
  const warnings = (step?.warnings ?? []).filter(isOfEntry).map((warning) => warningOf(warning, step!));
  return (
    <div>
      <UserText text={name} max={maxName} />
      {[reason, ...attributes, ...ends.map(endOf), ...stays, ...warnings].filter(Boolean).map((text, i) => (
        <Hint key={i}>
          <Box component="span" c="var(--warn)">
            <UserText text={text} max={maxName} />
          </Box>
        </Hint>
      ))}
    </div>
  );
}
