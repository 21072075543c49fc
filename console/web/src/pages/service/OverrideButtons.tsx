import { Button, Group, NativeSelect, Switch } from '@mantine/core';
import { useInputState, useSetState } from '@mantine/hooks';
import type { Schemas } from '../../api/client';
import { ChangeButton } from '../../change/ChangeButton';
import { ChangeDialog } from '../../change/ChangeDialog';
import { hasDuplicateKeys, MetadataEditor } from '../../change/MetadataEditor';
import { inRange, RangeField } from '../../change/RangeField';
import { t } from '../../i18n';
import { formatDuration, formatTime, parseDuration } from '../../i18n/format';
import { overrideChange, sameInstance } from './override';
import { useWholeAddress } from './wholeAddress';

interface Props {
  instance: Schemas['Instance'];
}

const maxWeight = 10_000;

export function OverrideButtons({ instance }: Props) {
  return (
    <>
      <ChangeButton label={instance.enabled ? t('Drain') : t('Enable')}>
        {instance.enabled ? <DrainDialog instance={instance} /> : <EnableDialog instance={instance} />}
      </ChangeButton>
      <ChangeButton label={t('Edit')}>
        <EditDialog instance={instance} />
      </ChangeButton>
    </>
  );
}

/** The field that chooses when an override ends, and what it contributes to the override. */
function useExpiry({ override }: Props['instance']) {
  const [choice, setChoice] = useInputState(override?.until ? 'keep' : '');
  const data = [
    ...(override?.until ? [{ value: 'keep', label: t('until {time}', { time: formatTime(override.until) }) }] : []),
    { value: '', label: t('Until it is changed back or deregistered') },
    ...['15m', '2h', '24h'].map((value) => ({ value, label: formatDuration(parseDuration(value)) })),
  ];
  return {
    field: <NativeSelect label={t('Duration of the override')} data={data} value={choice} onChange={setChoice} />,
    spec: choice === 'keep' ? { until: override?.until } : { until: undefined, for: choice || undefined },
  };
}

function EnableDialog({ instance }: Props) {
  // Of the other instances only the drained ones, and they return to their clients' values.
  const { change, field } = useWholeAddress(instance, (one) =>
    sameInstance(one, instance)
      ? !one.enabled && { enabled: (one.registered ?? one).enabled ? undefined : true }
      : one.override?.enabled === false && { enabled: undefined },
  );
  return (
    <ChangeDialog action={t('Enable')} effect={t('Consumers will receive this instance again.')} {...change}>
      {field}
    </ChangeDialog>
  );
}

function DrainDialog({ instance }: Props) {
  const expiry = useExpiry(instance);
  const { change, field } = useWholeAddress(
    instance,
    (one) => one.override?.enabled !== false && { enabled: false, ...expiry.spec },
  );
  return (
    <ChangeDialog
      action={t('Drain')}
      effect={t(
        'Consumers stop receiving this instance, which keeps running. A normal restart ends the drain, because most clients deregister at a clean shutdown. A crash or a reconnect does not.',
      )}
      {...change}
    >
      {expiry.field}
      {field}
    </ChangeDialog>
  );
}

function formOf({ weight, enabled, override }: Props['instance']) {
  return { weight: String(weight), enabled, pairs: Object.entries(override?.metadata ?? {}) };
}

/** A value that equals the client's own is not overridden. */
function differences({ weight, enabled, pairs }: ReturnType<typeof formOf>, own: Schemas['Values']) {
  return {
    weight: Number(weight) === own.weight ? undefined : Number(weight),
    enabled: enabled === own.enabled ? undefined : enabled,
    metadata: Object.fromEntries(pairs),
  };
}

function EditDialog({ instance }: Props) {
  const own = instance.registered ?? instance;
  const expiry = useExpiry(instance);
  const [form, setForm] = useSetState(formOf(instance));
  const change = overrideChange(instance, { ...differences(form, own), ...expiry.spec });
  const reset = () => setForm({ weight: String(own.weight), enabled: own.enabled, pairs: [] });
  return (
    <ChangeDialog
      action={t('Override')}
      invalid={!inRange(form.weight, maxWeight) || hasDuplicateKeys(form.pairs)}
      {...change}
    >
      <Group justify="space-between">
        <Switch
          label={t('Enabled')}
          checked={form.enabled}
          onChange={(event) => setForm({ enabled: event.target.checked })}
        />
        <Button size="xs" variant="default" onClick={reset}>
          {t('Reset to registered values')}
        </Button>
      </Group>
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
    </ChangeDialog>
  );
}
