import { Group, Stack, TextInput } from '@mantine/core';
import { useRef, useState } from 'react';
import { api, withQuery, type Schemas } from '../../api/client';
import { readNow } from '../../api/present';
import { useApi } from '../../api/queries';
import { serviceKey } from '../../app/location';
import { basisOf, type Condition } from '../../change/basis';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { t } from '../../i18n';
import { Place } from '../../ui/registry';
import { Hint } from '../../ui/text';
import { CheckerFields, isInvalid, sameChecker, toChecker, toFields } from './checker';
import { readInstance } from './present';
import { progressOf } from './reports';

type Service = Schemas['Service'];

const defaultCluster = 'DEFAULT';
const maxPort = 65_535;

const clusterOf = ({ clusters }: Service, name: string) => clusters.find((cluster) => cluster.name === name);

const checkerOf = (service: Service, cluster: string): Schemas['Checker'] =>
  clusterOf(service, cluster)?.checker ?? { type: 'TCP' };

const persistentIn = (service: Service, cluster: string) =>
  ({ ...serviceKey(service), cluster, owner: 'persistent', limit: 1 }) as const;

/** Registers a persistent instance. The health check belongs to its cluster, so only the first one there chooses it. */
export function AddInstanceDialog({ service }: { service: Service }) {
  const firstCluster = service.clusters[0]?.name ?? defaultCluster;
  const [fields, bind] = useFields({ ip: '', port: '', cluster: firstCluster });
  const [check, bindCheck, rebaseCheck] = useFields(toFields(checkerOf(service, firstCluster)));
  const cluster = fields.cluster.trim() || defaultCluster;
  const key = { ...serviceKey(service), cluster, ip: fields.ip.trim(), port: Number(fields.port) };
  const others = useApi('/instances', persistentIn(service, cluster));
  // A colleague's first instance must not take the typed check away unnoticed.
  const [shown, setShown] = useState({ cluster, isFirst: false });
  const isFirst = (shown.cluster === cluster && shown.isFirst) || (others.answered && others.data?.total === 0);
  if (shown.cluster !== cluster)
    rebaseCheck(toFields(checkerOf(service, cluster)), toFields(checkerOf(service, shown.cluster)));
  if (shown.cluster !== cluster || shown.isFirst !== isFirst) setShown({ cluster, isFirst });
  const badPort = !/^\d+$/.test(fields.port.trim()) || key.port < 1 || key.port > maxPort;

  /** The checks that this dialog has stored, by cluster, for an instance that was then refused. */
  const written = useRef(new Map<string, Schemas['Checker']>()).current;
  const setCheck = async (present: Service, reason: string) => {
    const chosen = toChecker(check);
    if (sameChecker(chosen, checkerOf(present, cluster)) && !check.headers && !check.password) return;
    const { total } = await readNow('/instances', persistentIn(service, cluster));
    if (total > 0 || !sameChecker(checkerOf(present, cluster), written.get(cluster) ?? checkerOf(service, cluster)))
      throw new Error(t('Someone else has set up the health check of this cluster meanwhile. Open the dialog again.'));
    await api.PUT('/service/cluster', {
      ...withQuery({ ...serviceKey(service), cluster, reason }),
      headers: { 'If-Match': `"${present.revision}"` },
      body: { checker: chosen, metadata: clusterOf(present, cluster)?.metadata },
    });
    written.set(cluster, chosen);
  };
  const apply = async (reason: string, condition: Condition) => {
    // A registration would bring back a service that has been deleted.
    const present = await readNow('/service', serviceKey(service));
    if (isFirst) await setCheck(present, reason);
    await api.PUT('/instance', { ...withQuery({ ...key, reason }), ...condition, body: { ephemeral: false } });
  };
  const basis = basisOf({
    read: () => readInstance(key),
    values: () => ({}),
    tag: ({ revision }) => revision,
    isMine: (present) => present?.owner === 'persistent' && progressOf(key),
    taken: () => t('This instance exists already, so nothing was changed.'),
  });
  return (
    <ChangeDialog
      name="add-instance"
      action={t('Add instance')}
      subject={service.service}
      title={t('Add an instance to {name}', { name: service.service })}
      place={<Place of={service} />}
      effect={t(
        'A persistent instance stays until it is removed. Consumers get it at once, and for as long as its health check passes.',
      )}
      invalid={!key.ip || badPort || (isFirst && isInvalid(check)) || !others.answered}
      apply={apply}
      basis={basis}
      report={() => progressOf(key)}
    >
      <TextInput label={t('IP or host name')} required data-autofocus {...bind('ip')} />
      <Group grow align="start">
        <TextInput
          label={t('Port')}
          required
          inputMode="numeric"
          error={fields.port !== '' && badPort && t('A port is a whole number from 1 to 65535.')}
          {...bind('port')}
        />
        <TextInput label={t('Cluster')} placeholder={defaultCluster} {...bind('cluster')} />
      </Group>
      {isFirst ? (
        <Stack className="panel" role="group" aria-label={t('Health check')} p="sm" gap="xs">
          <b>{t('Health check')}</b>
          <CheckerFields fields={check} bind={bindCheck} portLabel={t('Port to probe')} />
        </Stack>
      ) : (
        <Hint>{t('It gets the health check of its cluster: {type}', { type: checkerOf(service, cluster).type })}</Hint>
      )}
    </ChangeDialog>
  );
}
