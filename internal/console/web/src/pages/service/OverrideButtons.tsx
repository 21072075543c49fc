import { Button, Group, NativeSelect, Switch } from '@mantine/core';
import { useInputState, useSetState } from '@mantine/hooks';
import type { Schemas } from '../../api/client';
import { basisOf } from '../../change/basis';
import { ChangeButton } from '../../change/ChangeButton';
import { merged } from '../../change/fields';
import { hasDuplicateKeys, MetadataEditor } from '../../change/MetadataEditor';
import { inRange, RangeField } from '../../change/RangeField';
import { t } from '../../i18n';
import { formatDuration, formatTime, parseDuration } from '../../i18n/format';
import { RuleHint } from '../../ui/registry';
import { Hint } from '../../ui/text';
import { drainHost, isHostDrained, useHostEnable } from './host';
import { drain, endDrain, hasValues, isDrained, plannedOf, setOverride, specOf } from './override';
import { useInstance } from './present';
import { reportOf } from './reports';
import { TrafficDialog } from './TrafficDialog';
import { useWholeAddress } from './wholeAddress';

interface Props {
  instance: Schemas['Instance'];
}

const maxWeight = 10_000;

/** The values that an instance has without its override. */
const ownValues = (instance: Props['instance']) => (instance.override && instance.registered) ?? instance;

/** Whether ownValues lacks a field: beneath an override, the API does not show a persistent instance's edit. */
const hidesEdit = ({ override, ephemeral, edited }: Props['instance'], field: 'weight' | 'enabled') =>
  Boolean(override && !ephemeral && edited?.includes(field));

/** Whether the instance is there, and its override has been written since. */
const isNewer = (present: Props['instance'] | undefined, before: Props['instance']): present is Props['instance'] =>
  present !== undefined && present.override?.revision !== before.override?.revision;

export function OverrideButtons({ instance }: Props) {
  // Only its own cluster can enable a mirrored instance that it has disabled.
  if (instance.link && !instance.enabled && !isDrained(instance)) return null;
  return (
    <>
      {!instance.heldBy && (
        <ChangeButton label={instance.enabled ? t('Drain') : t('Enable')}>
          {instance.enabled ? <DrainDialog instance={instance} /> : <EnableDialog instance={instance} />}
        </ChangeButton>
      )}
      {!instance.link && (
        <ChangeButton label={t('Edit')}>
          <EditDialog instance={instance} />
        </ChangeButton>
      )}
    </>
  );
}

/** The field that chooses when a drain or an override ends, and what it contributes to the request. */
export function useExpiry(label: string, until?: string, unlimited = t('Until it is changed back or deregistered')) {
  const [choice, setChoice] = useInputState(until ? 'keep' : '');
  const data = [
    ...(until ? [{ value: 'keep', label: t('until {time}', { time: formatTime(until) }) }] : []),
    { value: '', label: unlimited },
    ...['15m', '2h', '24h'].map((value) => ({ value, label: formatDuration(parseDuration(value)) })),
  ];
  return {
    field: <NativeSelect label={label} data={data} value={choice} onChange={setChoice} />,
    spec: choice === 'keep' ? { until } : { until: undefined, for: choice || undefined },
  };
}

function EnableDialog(props: Props) {
  const [instance, shown] = useInstance(props.instance);
  const whole = useHostEnable({ namespace: instance.namespace, ip: instance.ip });
  const { host, field } = useWholeAddress(instance, isDrained);
  // Ending a drain is not enough for an instance that its client has disabled.
  const disabledBeneath = !ownValues(instance).enabled || hidesEdit(instance, 'enabled');
  const force = disabledBeneath && !instance.link;
  const resume = host ? 'Consumers will receive these instances again.' : 'Consumers will receive this instance again.';
  const apply = (reason: string) => {
    if (force) return setOverride(instance, { enabled: true }, reason).then(reportOf);
    return endDrain(instance, reason).then(reportOf);
  };
  const basis = basisOf({
    ...shown,
    isMine: (present) =>
      present !== undefined && (force ? present.enabled : !isDrained(present)) && reportOf({ instance }),
  });
  return (
    <TrafficDialog
      name="enable-instance"
      action={t('Enable')}
      effect={t(
        instance.link
          ? 'This site no longer excludes the instance. It is available if its own cluster has enabled it.'
          : resume,
      )}
      repair
      target={host ?? instance}
      planned={{ enabled: force ? 'true' : 'own' }}
      {...(host && !force ? whole : { apply, basis })}
    >
      {!force && field}
    </TrafficDialog>
  );
}

/** What a drain causes, and what ends it. */
export function effectOfDrain(several: boolean) {
  const stop = several
    ? t('Consumers stop receiving these instances, which keep running.')
    : t('Consumers stop receiving this instance, which keeps running.');
  const end = t(
    'A normal restart ends the drain, because most clients deregister at a clean shutdown. A crash or a reconnect does not.',
  );
  return `${stop} ${end}`;
}

function DrainDialog(props: Props) {
  const [instance, shown] = useInstance(props.instance);
  const expiry = useExpiry(t('Duration of the drain'));
  const { host, field } = useWholeAddress(instance);
  const apply = (reason: string) =>
    host ? drainHost(host, expiry.spec, reason) : drain(instance, expiry.spec, reason).then(reportOf);
  const basis = basisOf({
    ...shown,
    isMine: (present) => isNewer(present, instance) && isDrained(present) && reportOf({ instance, withdrawn: true }),
  });
  return (
    <TrafficDialog
      name="drain-instance"
      action={t('Drain')}
      effect={effectOfDrain(Boolean(host))}
      target={host ?? instance}
      planned={{ enabled: 'false' }}
      apply={apply}
      {...(host ? { isStored: () => isHostDrained(host) } : { basis })}
    >
      {expiry.field}
      {field}
    </TrafficDialog>
  );
}

function formOf({ weight, enabled, override }: Props['instance']) {
  return { weight: String(weight), enabled, pairs: Object.entries(override?.metadata ?? {}) };
}

type Form = ReturnType<typeof formOf>;

/** A value that equals the client's own is not overridden. */
function differences({ weight, enabled, pairs }: Form, instance: Props['instance']) {
  const own = ownValues(instance);
  const switched = enabled === own.enabled && !hidesEdit(instance, 'enabled') ? undefined : enabled;
  return {
    weight: Number(weight) === own.weight && !hidesEdit(instance, 'weight') ? undefined : Number(weight),
    // A held instance is shown as disabled. Written back, that would outlast the standing drain.
    enabled: instance.heldBy ? instance.override?.enabled : switched,
    metadata: Object.fromEntries(pairs),
  };
}

/** Takes over a colleague's values where the form still has the earlier ones. */
function rebased(form: Form, present: Form, before: Form): Form {
  const metadataOf = ({ pairs }: Form) => Object.fromEntries(pairs);
  return {
    weight: form.weight === before.weight ? present.weight : form.weight,
    enabled: form.enabled === before.enabled ? present.enabled : form.enabled,
    pairs: Object.entries(merged(metadataOf(form), metadataOf(present), metadataOf(before))),
  };
}

function EditDialog(props: Props) {
  const [form, setForm] = useSetState(formOf(props.instance));
  const [instance, shown] = useInstance(props.instance, (present, before) =>
    setForm(rebased(form, formOf(present), formOf(before))),
  );
  const own = ownValues(instance);
  const expiry = useExpiry(t('Duration of the override'), specOf(instance.override).until);
  const staysDrained = isDrained(instance) && !form.enabled;
  const fields = { ...differences(form, instance), ...expiry.spec, ...(staysDrained && { enabled: false }) };
  const basis = basisOf({
    ...shown,
    isMine: (present) =>
      isNewer(present, instance) &&
      hasValues(present.override, fields) &&
      reportOf({ instance, withdrawn: fields.enabled === false }),
  });
  const reset = () => setForm({ weight: String(own.weight), enabled: own.enabled && !instance.heldBy, pairs: [] });
  return (
    <TrafficDialog
      name="override"
      action={t('Override')}
      invalid={!inRange(form.weight, maxWeight) || hasDuplicateKeys(form.pairs)}
      target={instance}
      planned={plannedOf(fields, specOf(instance.override))}
      apply={(reason) => setOverride(instance, fields, reason).then(reportOf)}
      basis={basis}
    >
      <Group justify="space-between">
        <Switch
          label={t('Enabled')}
          checked={form.enabled}
          disabled={Boolean(instance.heldBy)}
          onChange={(event) => setForm({ enabled: event.target.checked })}
        />
        <Button size="xs" variant="default" onClick={reset}>
          {t('Reset to registered values')}
        </Button>
      </Group>
      {instance.heldBy?.map((rule) => (
        <RuleHint key={rule.name} {...rule} />
      ))}
      <RangeField
        label={t('Weight')}
        max={maxWeight}
        sliderMax={Math.max(10, instance.weight, own.weight)}
        value={form.weight}
        onChange={(weight) => setForm({ weight })}
      />
      <MetadataEditor
        description={t('Merged over the metadata that the client registered.')}
        value={form.pairs}
        onChange={(pairs) => setForm({ pairs })}
      />
      {expiry.field}
      {staysDrained && instance.override?.drain && <Hint>{t('The drain keeps its own reason and time limit.')}</Hint>}
    </TrafficDialog>
  );
}
