import { Box, SimpleGrid, Stack, Textarea, TextInput } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import { useRef, type ReactNode } from 'react';
import { api, bodyOf, hasStatus, serverNow, withQuery, type Schemas } from '../../api/client';
import { findNow, readNow } from '../../api/present';
import { defaultGroup, serviceLink } from '../../app/location';
import { basisOf } from '../../change/basis';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { useStops } from '../../change/stops';
import { formatCount, formatTime, parseDuration } from '../../i18n/format';
import { ruleText, sentence } from '../../i18n/sentences';
import { NamespaceSelect } from '../../ui/filters';
import { Place, RuleHint } from '../../ui/registry';
import { Loading, Notice } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import { Switches } from '../service/borrowed';
import { ConsumerProgress } from '../service/ConsumerProgress';
import { Incomplete } from '../service/consumers';
import { useExpiry } from '../service/OverrideButtons';
import { emptiedBy, usePlan } from '../service/plans';
import { ServicePlan } from '../service/TrafficDialog';
import { doubtsAbout, misses } from './doubts';
import { t } from './words';

/** How far the end that the node gives a drain may be from the one that the browser expects. */
const clockSlackMs = 60_000;

type Selector = Pick<Schemas['StandingDrain'], 'namespace' | 'group' | 'service' | 'select'>;

const readRule = async (selector: Selector) => (await readNow('/standing-drain/plan', selector)).present;

const valuesOf = (rule?: Schemas['StandingDrain']) => ({
  [t('Reason')]: rule?.reason,
  [t('Drained by')]: rule && `${rule.author ?? ''} ${formatTime(rule.since ?? '')}`,
  [t('Drained until')]: rule && (rule.until ? formatTime(rule.until) : t('Until it is ended')),
});

export function SetDialog({ namespace }: { namespace: string }) {
  const [scope, bind] = useFields({ namespace, group: '', service: '' });
  const [lines, setLines] = useInputState('');
  const select = lines.split('\n').flatMap((line) => line.trim() || []);
  const selector = { ...scope, select };
  const expiry = useExpiry(t('Duration of the drain'), undefined, t('Until it is ended'));
  const limit = expiry.spec.for;
  const planned = usePlan('/standing-drain/plan', selector, select.length > 0);
  const { plan, error, settled } = planned;
  const end = limit ? serverNow() + parseDuration(limit) : Infinity;
  const doubts = plan ? doubtsAbout(plan, select, end).map((doubt) => t(...doubt)) : [];
  if (plan?.escapes) doubts.push(sentence(plan.escapes));
  const questions = doubts.map((message) => ({ name: 'selector', message }));
  const stops = useStops(plan && { ...plan, questions: [...(plan.questions ?? []), ...questions] }, selector);
  // A wait for a mistyped selector would say "done" while the zone still serves.
  const report =
    plan && misses(plan, select)
      ? { partly: true, text: t('A term matches no instance, so a propagation check would prove nothing.') }
      : { progress: <ConsumerProgress services={[selector]} /> };
  const sent = useRef({ reason: '', end: Infinity });
  const basis = basisOf({
    key: JSON.stringify(selector),
    seen: { rule: plan?.present },
    read: async () => ({ rule: await readRule(selector) }),
    values: ({ rule }) => valuesOf(rule),
    tag: ({ rule }) => rule?.tag ?? 0,
    isMine(present) {
      const { reason, until } = present?.rule ?? {};
      const sameEnd = until ? Math.abs(Date.parse(until) - sent.current.end) < clockSlackMs : !limit;
      return reason === sent.current.reason && sameEnd && report;
    },
  });
  return (
    <ChangeDialog
      name="standing-drain"
      action={t('Drain')}
      title={t('Drain by selector')}
      subject={select.join(',')}
      effect={t('Consumers stop receiving all matching instances, also those that start or restart later.')}
      danger={stops.needed}
      invalid={!settled || !plan || Boolean(error) || plan.readOnly || stops.missing}
      basis={settled && plan ? basis : undefined}
      apply={(reason, condition) => {
        sent.current = { reason, end: limit ? serverNow() + parseDuration(limit) : Infinity };
        return api.PUT('/standing-drain', {
          ...withQuery({ ...selector, reason }),
          ...condition,
          body: { for: limit },
        });
      }}
      report={() => report}
    >
      <Textarea
        label={t('Selector')}
        description={t(
          'One term a line: metadata.zone=a, cluster=east or network=10.1.0.0/16, each also with !=; or all. All terms must match, but values of one field are alternatives.',
        )}
        required
        data-autofocus
        autoCapitalize="none"
        spellCheck={false}
        value={lines}
        onChange={setLines}
      />
      <SimpleGrid cols={2}>
        <NamespaceSelect label={t('Namespace')} {...bind('namespace')} />
        {expiry.field}
        <TextInput label={t('Group')} placeholder={scope.service ? defaultGroup : t('All')} {...bind('group')} />
        <TextInput label={t('Service')} placeholder={t('All')} {...bind('service')} />
      </SimpleGrid>
      {select.length > 0 && (
        <PlanView {...planned}>
          {plan?.present && (
            <Notice tone="plain">
              {t('This standing drain exists already. It gets the new reason and time limit.')}
              <RuleHint {...plan.present} />
            </Notice>
          )}
          {stops.field}
        </PlanView>
      )}
    </ChangeDialog>
  );
}

/** An end takes no traffic away, so it does not wait for its plan. */
export function EndDialog(seen: Schemas['StandingDrain']) {
  const { namespace, group = '', service, select, name } = seen;
  const selector = { namespace, group, service, select };
  const planned = usePlan('/standing-drain/plan', { ...selector, end: true }, true);
  const stops = useStops(planned.plan, selector);
  const progress = <ConsumerProgress services={[{ ...selector, end: true }]} />;
  const sameRule = (rule: Schemas['StandingDrain']) => rule.name === name;
  const basis = basisOf<Schemas['StandingDrain']>({
    seen,
    read: () => findNow('/standing-drains', sameRule, { namespace }),
    values: valuesOf,
    tag: ({ tag }) => tag,
    isMine: (present) => !present && { progress },
  });
  return (
    <ChangeDialog
      name="end-standing-drain"
      action={t('End drain')}
      subject={ruleText(name)}
      place={<Place of={selector} />}
      invalid={planned.plan?.readOnly || hasStatus(planned.error, 403) || stops.missing}
      basis={basis}
      apply={(reason, condition) =>
        bodyOf(api.DELETE('/standing-drain', { ...withQuery({ ...selector, reason }), ...condition }))
      }
      report={({ stillDisabled = 0, heldBy }) => ({
        partly: stillDisabled > 0,
        text: stillDisabled > 0 && (
          <>
            {t('Matching instances that are still disabled: {n}', { n: formatCount(stillDisabled) })}
            {heldBy?.map((rule) => (
              <RuleHint key={rule.name} {...rule} />
            ))}
          </>
        ),
        progress,
      })}
    >
      <PlanView {...planned}>{stops.field}</PlanView>
    </ChangeDialog>
  );
}

function Warning({ text }: { text: string }) {
  return (
    <Notice tone="warn">
      <UserText text={text} max={600} />
    </Notice>
  );
}

/** A zone may have thousands of services. */
const maxServices = 20;

interface PlanProps {
  plan?: Schemas['StandingDrainPlan'];
  error: Error | null;
  settled: boolean;
  children?: ReactNode;
}

/** Services that lose their last instance come first, and then those with the most consumers. */
function PlanView({ plan, error, settled, children }: PlanProps) {
  if (error) return <Warning text={sentence(error.message)} />;
  if (!plan) return <Loading />;
  const emptied = new Set(emptiedBy(plan).map(serviceLink));
  const services = plan.services.toSorted(
    (a, b) => Number(emptied.has(serviceLink(b))) - Number(emptied.has(serviceLink(a))) || b.consumers - a.consumers,
  );
  const total = formatCount(services.length);
  return (
    <Stack role="group" aria-label={t('Plan')} aria-busy={!settled} gap="xs" opacity={settled ? 1 : 0.6}>
      <Box fw={500}>
        {t('Matching instances: {n}. Services: {total}.', { n: formatCount(plan.matched), total })}{' '}
        {emptied.size > 0 && t('Services that lose their last instance: {n}.', { n: formatCount(emptied.size) })}
      </Box>
      {services.length > 0 && (
        <Box display="grid" mah={250} tabIndex={0} style={{ gap: 8, gridAutoRows: 'max-content', overflowY: 'auto' }}>
          {services.slice(0, maxServices).map((service) => (
            <ServicePlan key={serviceLink(service)} plan={service} alone={services.length === 1} />
          ))}
        </Box>
      )}
      {services.length > maxServices && (
        <Hint>{t('Only the first {n} of {total} are shown.', { n: maxServices, total })}</Hint>
      )}
      <Switches plan={plan} />
      <Incomplete reasons={plan.incomplete} />
      {plan.readOnly ? <Warning text={t('You may not change all that this standing drain can cover.')} /> : children}
    </Stack>
  );
}
