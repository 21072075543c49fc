import { TextInput } from '@mantine/core';
import { useState } from 'react';
import { useLocation } from 'wouter';
import { api, withQuery, type Schemas } from '../../api/client';
import { findNow } from '../../api/present';
import { link, serviceKey, serviceLink, type ServiceKey } from '../../app/location';
import { basisOf, type Condition } from '../../change/basis';
import { ConfirmButton } from '../../change/ChangeButton';
import { ChangeDialog } from '../../change/ChangeDialog';
import { merged, useFields } from '../../change/fields';
import { hasDuplicateKeys, MetadataEditor } from '../../change/MetadataEditor';
import { inRange, rangeError, RangeField } from '../../change/RangeField';
import { t } from '../../i18n';
import { hasSettings, onlyBorrows, readService, settingsOf } from './basis';
import { CheckerFields, checkerValues, isInvalid, sameChecker, toChecker, toFields } from './checker';

type Service = Schemas['Service'];

export function ServiceDialog({ service }: { service: Service }) {
  const [threshold, setThreshold] = useState(String(service.protectThreshold ?? 0));
  const [pairs, setPairs] = useState(Object.entries(service.metadata ?? {}));
  const [selector, setSelector] = useState(service.selector);
  const body = { protectThreshold: Number(threshold), metadata: Object.fromEntries(pairs), selector };
  const basis = basisOf<Schemas['Service']>({
    seen: service,
    read: () => readService(service),
    values: settingsOf,
    tag: ({ tag }) => tag,
    isMine: (present) => hasSettings(present, body),
    rebase(present, before) {
      if (body.protectThreshold === (before.protectThreshold ?? 0)) setThreshold(String(present.protectThreshold ?? 0));
      setPairs(Object.entries(merged(body.metadata, present.metadata ?? {}, before.metadata ?? {})));
      setSelector(present.selector);
    },
  });
  return (
    <ChangeDialog
      name="edit-service"
      action={t('Save')}
      subject={service.service}
      effect={t('When the healthy share falls to the threshold, consumers also receive the unhealthy instances.')}
      invalid={!inRange(threshold, 1) || hasDuplicateKeys(pairs)}
      basis={basis}
      apply={(reason, condition) =>
        api.PUT('/service', { ...withQuery({ ...serviceKey(service), reason }), ...condition, body })
      }
    >
      <RangeField label={t('Protect threshold')} max={1} value={threshold} onChange={setThreshold} />
      <MetadataEditor value={pairs} onChange={setPairs} />
    </ChangeDialog>
  );
}

const maxMinimum = 20_000;

export function MinimumDialog({ service }: { service: Service }) {
  const [text, setText] = useState(String(service.minInstances ?? ''));
  const value = text.trim();
  const error = rangeError(value, maxMinimum);
  const basis = basisOf({
    seen: service,
    read: () => readService(service),
    values: ({ minInstances }) => ({ [t('Minimum of instances')]: minInstances }),
    tag: ({ minimumTag }) => minimumTag,
    isMine: (present) => present?.minInstances === (value === '' ? undefined : Number(value)),
  });
  const apply = (reason: string, condition: Condition) => {
    const target = { ...withQuery({ ...serviceKey(service), reason }), ...condition };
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
      invalid={Boolean(error)}
      basis={basis}
      apply={apply}
    >
      <TextInput
        label={t('Minimum of instances')}
        description={t('0 means that it may be empty, as a job may. Leave the field blank for no minimum.')}
        inputMode="numeric"
        maxLength={24}
        error={error}
        value={text}
        onChange={({ target }) => setText(target.value)}
      />
    </ChangeDialog>
  );
}

const pairsText = (metadata = {}) =>
  Object.entries(metadata)
    .map((pair) => pair.join('='))
    .join(', ');

/** As its first instance will create it. */
const defaultCluster = (name: string): Schemas['ServiceCluster'] => ({ name, checker: { type: 'TCP' } });

export function CheckerDialog({ service, cluster }: { service: Service; cluster: Schemas['ServiceCluster'] }) {
  const [fields, bind, rebase] = useFields(toFields(cluster.checker));
  const [{ checker: base, metadata }, setBase] = useState(cluster);
  const checker = toChecker(fields);
  const basis = basisOf({
    seen: cluster,
    async read(): Promise<Schemas['ServiceCluster'] | undefined> {
      const present = await readService(service);
      return present && (present.clusters.find(({ name }) => name === cluster.name) ?? defaultCluster(cluster.name));
    },
    values: (present) => ({ ...checkerValues(present.checker), [t('Metadata')]: pairsText(present.metadata) }),
    tag: ({ tag }) => tag,
    isMine(present) {
      // Nobody can read the secrets, so only another value can show that they have arrived.
      const onlySecrets = sameChecker(checker, base) && Boolean(fields.headers || fields.password);
      return present !== undefined && sameChecker(present.checker, checker) && !onlySecrets;
    },
    rebase(present, before) {
      rebase(toFields(present.checker), toFields(before.checker));
      setBase(present);
    },
  });
  const apply = (reason: string, condition: Condition) =>
    api.PUT('/service/cluster', {
      ...withQuery({ ...serviceKey(service), cluster: cluster.name, reason }),
      ...condition,
      body: { checker, metadata },
    });
  const effect = t('The leader probes the persistent instances of this cluster.');
  return (
    <ChangeDialog
      name="health-check"
      action={t('Save')}
      subject={cluster.name}
      effect={effect}
      invalid={isInvalid(fields)}
      basis={basis}
      apply={apply}
    >
      <CheckerFields fields={fields} bind={bind} />
    </ChangeDialog>
  );
}

/** Without a service, only its outage is left to delete. */
export function DeleteButton({ name, service, down }: { name: ServiceKey; service?: Service; down?: boolean }) {
  const [, navigate] = useLocation();
  const basis = basisOf<Schemas['Service']>({
    seen: service,
    read: () => readService(name),
    values: settingsOf,
    tag: ({ tag }) => tag,
    isMine: (present) => !present || onlyBorrows(present),
  });
  const isOutage = (problem: Schemas['Problem']) =>
    problem.kind === 'down' && serviceLink(problem) === serviceLink(name);
  return (
    <ConfirmButton
      name="delete-service"
      action={t('Delete')}
      subject={name.service}
      effect={[
        t('Only a service without instances can be deleted. Its settings are lost.'),
        down && t('It no longer counts as down, although its consumers still get nothing.'),
      ]
        .filter(Boolean)
        .join(' ')}
      danger
      basis={service ? basis : { ...basis, isMine: async () => !(await findNow('/problems', isOutage, name)) }}
      apply={(reason, condition) => api.DELETE('/service', { ...withQuery({ ...name, reason }), ...condition })}
      onStored={() => navigate(link('/services', { namespace: name.namespace }))}
    />
  );
}
