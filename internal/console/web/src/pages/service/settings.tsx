import { NativeSelect, TextInput } from '@mantine/core';
import { useState } from 'react';
import { api, withQuery, type Schemas } from '../../api/client';
import { serviceKey } from '../../app/location';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { hasDuplicateKeys, MetadataEditor } from '../../change/MetadataEditor';
import { inRange, RangeField } from '../../change/RangeField';
import { t } from '../../i18n';

type Service = Schemas['Service'];

export function ServiceDialog({ service }: { service: Service }) {
  const [threshold, setThreshold] = useState(String(service.protectThreshold ?? 0));
  const [pairs, setPairs] = useState(Object.entries(service.metadata ?? {}));
  const body = { protectThreshold: Number(threshold), metadata: Object.fromEntries(pairs), selector: service.selector };
  return (
    <ChangeDialog
      name="edit-service"
      action={t('Save')}
      subject={service.service}
      effect={t('When the healthy share falls to the threshold, consumers also receive the unhealthy instances.')}
      invalid={!inRange(threshold, 1) || hasDuplicateKeys(pairs)}
      apply={(reason) => api.PUT('/service', { ...withQuery({ ...serviceKey(service), reason }), body })}
    >
      <RangeField label={t('Protect threshold')} max={1} value={threshold} onChange={setThreshold} />
      <MetadataEditor value={pairs} onChange={setPairs} />
    </ChangeDialog>
  );
}

const maxMinimum = 20_000;

/** The minimum has a route and a dialog of its own, since saving the other settings turns the service's protection on. */
export function MinimumDialog({ service }: { service: Service }) {
  const [text, setText] = useState(String(service.minInstances ?? ''));
  const value = text.trim();
  const invalid = !/^\d*$/.test(value) || Number(value) > maxMinimum;
  const apply = (reason: string) => {
    const target = withQuery({ ...serviceKey(service), reason });
    return value === ''
      ? api.DELETE('/service/minimum', target)
      : api.PUT('/service/minimum', { ...target, body: { minInstances: Number(value) } });
  };
  return (
    <ChangeDialog
      name="minimum"
      action={t('Save')}
      subject={service.service}
      effect={t('With fewer available instances, the service is a problem. No consumer gets a different list.')}
      invalid={invalid}
      apply={apply}
    >
      <TextInput
        label={t('Minimum of instances')}
        description={t('0 means that it may be empty, as a job may. Leave the field blank for no minimum.')}
        inputMode="numeric"
        maxLength={24}
        error={invalid && t('“{value}” is not a whole number from 0 to {max}.', { value, max: maxMinimum })}
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
    </ChangeDialog>
  );
}

/** A checker as texts. The API never returns headers and password, and keeps them when they are absent. */
function toFields({ type, port, path = '', expectedCode, user = '', command = '' }: Schemas['Checker']) {
  return {
    type,
    port: String(port ?? ''),
    path,
    code: String(expectedCode ?? ''),
    headers: '',
    user,
    password: '',
    command,
  };
}

function toChecker({ type, port, path, code, headers, user, password, command }: ReturnType<typeof toFields>) {
  return {
    type,
    port: Number(port),
    ...(type === 'HTTP' && { path, expectedCode: Number(code), headers: headers || undefined }),
    ...(type === 'MYSQL' && { user, command, password: password || undefined }),
  };
}

export function CheckerDialog({ service, cluster }: { service: Service; cluster: Schemas['ServiceCluster'] }) {
  const [fields, bind] = useFields(toFields(cluster.checker));
  const apply = (reason: string) =>
    api.PUT('/service/cluster', {
      ...withQuery({ ...serviceKey(service), cluster: cluster.name, reason }),
      body: { checker: toChecker(fields), metadata: cluster.metadata },
    });
  const effect = t('The leader probes the persistent instances of this cluster.');
  return (
    <ChangeDialog name="health-check" action={t('Save')} subject={cluster.name} effect={effect} apply={apply}>
      <NativeSelect label={t('Protocol')} data={['TCP', 'HTTP', 'MYSQL', 'NONE']} {...bind('type')} />
      {fields.type !== 'NONE' && (
        <TextInput label={t('Port')} type="number" placeholder={t('That of the instance')} {...bind('port')} />
      )}
      {fields.type === 'HTTP' && (
        <>
          <TextInput label={t('Path')} {...bind('path')} />
          <TextInput label={t('Expected status')} type="number" placeholder="200" {...bind('code')} />
          <TextInput label={t('Headers')} description="a:1|b:2" placeholder={t('Unchanged')} {...bind('headers')} />
        </>
      )}
      {fields.type === 'MYSQL' && (
        <>
          <TextInput label={t('User')} {...bind('user')} />
          <TextInput
            label={t('Password')}
            type="password"
            autoComplete="new-password"
            placeholder={t('Unchanged')}
            {...bind('password')}
          />
          <TextInput label={t('Command')} {...bind('command')} />
        </>
      )}
    </ChangeDialog>
  );
}
