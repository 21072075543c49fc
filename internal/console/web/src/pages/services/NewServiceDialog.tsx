import { TextInput } from '@mantine/core';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { api, withQuery, type Schemas } from '../../api/client';
import { defaultGroup, serviceLink } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { basisOf } from '../../change/basis';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { hasDuplicateKeys, MetadataEditor, type Pairs } from '../../change/MetadataEditor';
import { inRange, RangeField } from '../../change/RangeField';
import { t } from '../../i18n';
import { revealControls } from '../../i18n/format';
import { hasSettings, onlyBorrows, readService, settingsOf } from '../service/basis';

export function NewServiceDialog({ namespace }: { namespace: string }) {
  const [, navigate] = useLocation();
  const label = useNamespaceLabel();
  const [fields, bind] = useFields({ service: '', group: defaultGroup });
  const [threshold, setThreshold] = useState('0');
  const [pairs, setPairs] = useState<Pairs>([]);
  const key = { namespace, group: fields.group.trim(), service: fields.service.trim() };
  const body = { protectThreshold: Number(threshold), metadata: Object.fromEntries(pairs) };
  const basis = basisOf<Schemas['Service']>({
    read: () => readService(key).then((present) => (present && onlyBorrows(present) ? undefined : present)),
    values: settingsOf,
    tag: ({ tag }) => tag,
    isMine: (present) => Boolean(present?.manual) && hasSettings(present, body),
    taken: () => t('This service exists already.'),
  });
  return (
    <ChangeDialog
      name="new-service"
      action={t('Create service')}
      subject={key.service}
      effect={t('In namespace {name}.', { name: revealControls(label(namespace)) })}
      invalid={!inRange(threshold, 1) || hasDuplicateKeys(pairs)}
      basis={basis}
      apply={(reason, condition) => api.PUT('/service', { ...withQuery({ ...key, reason }), ...condition, body })}
      onStored={() => navigate(serviceLink(key))}
    >
      <TextInput label={t('Service')} required data-autofocus {...bind('service')} />
      <TextInput label={t('Group')} required {...bind('group')} />
      <RangeField label={t('Protect threshold')} max={1} value={threshold} onChange={setThreshold} />
      <MetadataEditor value={pairs} onChange={setPairs} />
    </ChangeDialog>
  );
}
