import { TextInput } from '@mantine/core';
import { api, withQuery, type Schemas } from '../../api/client';
import { findNow } from '../../api/present';
import { basisOf, type Condition } from '../../change/basis';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { formatCount } from '../../i18n/format';
import { Status } from '../../ui/status';
import { readNamespace } from './read';
import { t } from './words';

const mebibyte = 2 ** 20;

/** From this share of a limit on, the usage is marked. */
const nearlyFull = 0.9;

/** A figure, and its limit if it has one. */
export function Usage({
  used,
  limit,
  spare = 0,
  format = formatCount,
}: {
  used: number;
  limit?: number;
  /** The part of used that gives way, and so causes no refusal. */
  spare?: number;
  format?: (n: number) => string;
}) {
  if (!limit) return format(used);
  const text = `${format(used)} / ${format(limit)}`;
  const needed = used - spare;
  return needed < nearlyFull * limit ? text : <Status tone={needed < limit ? 'warn' : 'bad'}>{text}</Status>;
}

const toBytes = (mebibytes: string) => Math.ceil(Number(mebibytes) * mebibyte);

/** The shortest number that stands for exactly these bytes. */
function toMebibytes(bytes = 0) {
  const exact = bytes / mebibyte;
  const rounded = [0, 1, 2, 3, 4, 5, 6].map((digits) => exact.toFixed(digits));
  return bytes ? (rounded.find((text) => toBytes(text) === bytes) ?? String(exact)) : '';
}

const fieldsOf = ({ services, instances, bytes, configBytes }: Schemas['Quota']) => ({
  services: String(services || ''),
  instances: String(instances || ''),
  memory: toMebibytes(bytes),
  configs: toMebibytes(configBytes),
});

function valuesOf(quota: Schemas['Quota']) {
  const { services, instances, memory, configs } = fieldsOf(quota);
  return {
    [t('Services')]: services,
    [t('Instances')]: instances,
    [t('Memory in MiB')]: memory,
    [t('Configurations in MiB, with their history')]: configs,
  };
}

export function QuotaDialog({
  namespace,
  label,
  quota = {},
}: {
  namespace: string;
  label: string;
  quota?: Schemas['Quota'];
}) {
  const [fields, bind, rebase] = useFields(fieldsOf(quota));
  const wanted = {
    services: Number(fields.services),
    instances: Number(fields.instances),
    bytes: toBytes(fields.memory),
    configBytes: toBytes(fields.configs),
  };
  const put = (body: Schemas['Quota'], reason: string, condition: Condition) =>
    api.PUT('/quota', { ...withQuery({ namespace, reason }), ...condition, body });
  const basis = basisOf<{ quota: Schemas['Quota']; tag?: number }>({
    seen: { quota },
    async read() {
      const listed = await findNow('/quotas', (other) => other.namespace === namespace);
      return listed ?? ((await readNamespace(namespace)) && { quota: {} });
    },
    values: (present) => valuesOf(present.quota),
    tag: ({ tag = 0 }) => tag,
    isMine: (present) => JSON.stringify(present && fieldsOf(present.quota)) === JSON.stringify(fieldsOf(wanted)),
    rebase: (present, before) => rebase(fieldsOf(present.quota), fieldsOf(before.quota)),
    restore: (before, condition) => put({ configBytes: 0, ...before.quota }, t('Undo'), condition),
  });
  const limit = { type: 'number', min: 0, placeholder: t('No limit') };
  return (
    <ChangeDialog
      name="quota"
      action={t('Set quota')}
      subject={label}
      effect={t('Growth beyond a limit is refused. What is there stays. A blank field or 0 means no limit.')}
      basis={basis}
      apply={(reason, condition) => put(wanted, reason, condition)}
    >
      <TextInput label={t('Services')} data-autofocus {...limit} {...bind('services')} />
      <TextInput label={t('Instances')} {...limit} {...bind('instances')} />
      <TextInput label={t('Memory in MiB')} step="any" {...limit} {...bind('memory')} />
      <TextInput label={t('Configurations in MiB, with their history')} step="any" {...limit} {...bind('configs')} />
    </ChangeDialog>
  );
}
