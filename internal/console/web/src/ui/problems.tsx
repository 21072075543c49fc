import { Anchor, Box, Group } from '@mantine/core';
import { Link } from 'wouter';
import type { Schemas } from '../api/client';
import { configLink, serviceLink, serviceTabLink } from '../app/location';
import { t, term, type Message } from '../i18n';
import { formatDuration, formatTime } from '../i18n/format';
import { problemText, sentence } from '../i18n/sentences';
import { ApplicationAnchor, Several } from './anchors';
import { Place, ServiceAnchor } from './registry';
import { Notice, Status, type Tone } from './status';
import { Hint, maxName, UserText, useNow } from './text';

type Problem = Schemas['Problem'];

export const problemTone = (kind: string): Tone => (kind === 'down' || kind === 'misdirected' ? 'bad' : 'warn');

export const problemKey = (problem: Problem) =>
  JSON.stringify([problem.kind, serviceLink(problem), problem.cause, problem.clusters]);

export const kindText = (kind: string) => term(kind.replace('_', ' '));

export function ProblemStatus({ kind }: { kind?: string }) {
  return kind && <Status tone={problemTone(kind)}>{kindText(kind)}</Status>;
}

function Since({ time }: { time: string }) {
  const now = useNow();
  return (
    <time dateTime={time}>
      {t('for {time}', { time: formatDuration(now - Date.parse(time)) })} · {formatTime(time)}
    </time>
  );
}

/** How many applications a problem names. The service's page has them all. */
const maxNamed = 8;

const affected: Record<string, Message> = { down: 'Waiting:' };

/** Lost failovers with one cause share an item, since one fallback can take all of a namespace. */
function byCause(problems: Problem[]) {
  const groups = new Map<string, Problem[]>();
  for (const problem of problems) {
    const key = problem.kind === 'no_failover' ? `${problem.namespace} ${problem.summary}` : problemKey(problem);
    groups.set(key, [...(groups.get(key) ?? []), problem]);
  }
  return [...groups];
}

function ProblemItem({ alike }: { alike: Problem[] }) {
  const problem = alike[0]!;
  const { kind, namespace, since, config, nearMiss, moreApplications } = problem;
  const applications = [...new Map(alike.flatMap((one) => one.applications).map((app) => [app.name, app])).values()];
  // Anybody can be denied under any name, so such a client is no application with a page.
  const denied = problem.cause === 'denied';
  return (
    <li data-tone={problemTone(kind)}>
      <Group gap="2px 10px" mb={3}>
        <ProblemStatus kind={kind} />
        {Boolean(problem.gaps) && <Status tone="warn">{t('repeatedly')}</Status>}
        {alike.length > 1 ? (
          <Several items={alike} max={maxNamed} show={(one) => <ServiceAnchor of={one} />} />
        ) : (
          <ServiceAnchor of={problem} tab={kind === 'behind' ? 'consumers' : undefined} />
        )}
        <Hint>
          {alike.every(({ group }) => group === problem.group) ? <Place of={problem} /> : <UserText text={namespace} />}
        </Hint>
        <Box ml={{ sm: 'auto' }}>
          <Hint>{since && <Since time={since} />}</Hint>
        </Box>
      </Group>
      <div className="sentence">
        <UserText text={problemText(problem)} max={600} />
      </div>
      <Group className="text" gap="2px 24px" mt={2} c="dimmed">
        {applications.length > 0 && (
          <div>
            {t(affected[kind] ?? 'Affected:')}{' '}
            <Several
              items={applications}
              max={maxNamed}
              others={moreApplications}
              rest={denied ? undefined : serviceTabLink(problem, 'consumers')}
              show={({ name }) =>
                denied ? <UserText text={name} /> : <ApplicationAnchor name={name} namespace={namespace} />
              }
            />
          </div>
        )}
        {config && (
          <div>
            {t('Changed just before:')}{' '}
            <Anchor component={Link} href={`${configLink(config)}#history`}>
              <UserText text={config.dataId} max={maxName} />
            </Anchor>{' '}
            (
            <UserText
              text={[`${t('Revision')} ${config.revision}`, config.user, formatTime(config.time)]
                .filter(Boolean)
                .join(' · ')}
            />
            )
          </div>
        )}
        {nearMiss && serviceLink(nearMiss) !== serviceLink(problem) && (
          <div>
            {t('Near miss:')} <ServiceAnchor of={nearMiss} /> (<Place of={nearMiss} />)
          </div>
        )}
      </Group>
    </li>
  );
}

export function ProblemList({ problems }: { problems: Problem[] }) {
  return (
    <ul className="rows problems">
      {byCause(problems).map(([key, alike]) => (
        <ProblemItem key={key} alike={alike} />
      ))}
    </ul>
  );
}

/** Says why a view may lack something. */
export function Doubts({ incomplete = [] }: { incomplete?: string[] }) {
  return (
    incomplete.length > 0 && (
      <Notice tone="warn">
        <UserText
          text={t('This may be incomplete: {reasons}.', { reasons: incomplete.map(sentence).join('; ') })}
          max={1000}
        />
      </Notice>
    )
  );
}
