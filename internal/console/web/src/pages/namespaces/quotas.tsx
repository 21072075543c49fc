import { TextInput } from '@mantine/core';
import { api, withQuery, type Schemas } from '../../api/client';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { formatCount } from '../../i18n/format';
import { Status } from '../../ui/status';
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

export function QuotaDialog({
  namespace,
  label,
  quota = {},
}: {
  namespace: string;
  label: string;
  quota?: Schemas['Quota'];
}) {
  const [fields, bind] = useFields({
    services: String(quota.services ?? ''),
    instances: String(quota.instances ?? ''),
    memory: quota.bytes ? String(quota.bytes / mebibyte) : '',
    configs: quota.configBytes ? String(quota.configBytes / mebibyte) : '',
  });
  const wanted = {
    services: Number(fields.services),
    instances: Number(fields.instances),
    bytes: Math.ceil(Number(fields.memory) * mebibyte),
    configBytes: Math.ceil(Number(fields.configs) * mebibyte),
  };
  const put = (body: Schemas['Quota'], reason: string) =>
    api.PUT('/quota', { ...withQuery({ namespace, reason }), body });
  const limit = { type: 'number', min: 0, placeholder: t('No limit') };
  return (
    <ChangeDialog
      name="quota"
      action={t('Set quota')}
      subject={label}
      effect={t('Growth beyond a limit is refused. What is there stays.')}
      apply={(reason) => put(wanted, reason)}
      undo={() => put({ configBytes: 0, ...quota }, t('Undo'))}
    >
      <TextInput label={t('Services')} data-autofocus {...limit} {...bind('services')} />
      <TextInput label={t('Instances')} {...limit} {...bind('instances')} />
      <TextInput label={t('Memory in MiB')} step="any" {...limit} {...bind('memory')} />
      <TextInput label={t('Configurations in MiB, with their history')} step="any" {...limit} {...bind('configs')} />
    </ChangeDialog>
  );
}
