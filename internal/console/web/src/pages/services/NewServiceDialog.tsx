import { TextInput } from '@mantine/core';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { api, hasStatus, withQuery } from '../../api/client';
import { defaultGroup, serviceLink } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { hasDuplicateKeys, MetadataEditor, type Pairs } from '../../change/MetadataEditor';
import { inRange, RangeField } from '../../change/RangeField';
import { t } from '../../i18n';
import { revealControls } from '../../i18n/format';

export function NewServiceDialog({ namespace }: { namespace: string }) {
  const [, navigate] = useLocation();
  const label = useNamespaceLabel();
  const [fields, bind] = useFields({ service: '', group: defaultGroup });
  const [threshold, setThreshold] = useState('0');
  const [pairs, setPairs] = useState<Pairs>([]);
  const key = { namespace, group: fields.group.trim(), service: fields.service.trim() };
  const create = async (reason: string) => {
    const body = { protectThreshold: Number(threshold), metadata: Object.fromEntries(pairs) };
    // Revision 0 is "absent": without it the request would replace the settings of an existing service.
    await api
      .PUT('/service', { ...withQuery({ ...key, reason }), headers: { 'If-Match': '"0"' }, body })
      .catch((error) => {
        throw hasStatus(error, 412) ? new Error(t('This service exists already.')) : error;
      });
    navigate(serviceLink(key));
  };
  return (
    <ChangeDialog
      name="new-service"
      action={t('Create service')}
      subject={key.service}
      effect={t('In namespace {name}.', { name: revealControls(label(namespace)) })}
      invalid={!inRange(threshold, 1) || hasDuplicateKeys(pairs)}
      apply={create}
    >
      <TextInput label={t('Service')} required data-autofocus {...bind('service')} />
      <TextInput label={t('Group')} required {...bind('group')} />
      <RangeField label={t('Protect threshold')} max={1} value={threshold} onChange={setThreshold} />
      <MetadataEditor value={pairs} onChange={setPairs} />
    </ChangeDialog>
  );
}
