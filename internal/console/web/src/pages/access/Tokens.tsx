import { Button, Checkbox, Group, Modal, NativeSelect, SimpleGrid, Stack, TextInput } from '@mantine/core';
import { useState } from 'react';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { findNow } from '../../api/present';
import { maxRows, useApi } from '../../api/queries';
import { useNamespaceLabel, useNamespaces } from '../../app/namespaces';
import { basisOf } from '../../change/basis';
import { ChangeButton, ConfirmButton } from '../../change/ChangeButton';
import { ChangeDialog, closeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { formatTime } from '../../i18n/format';
import { Copy, Snippet } from '../../ui/copy';
import type { Column } from '../../ui/DataTable';
import { ListPanel } from '../../ui/ListPanel';
import { Notice, Status } from '../../ui/status';
import { Captioned, UserText } from '../../ui/text';
import { tokenActionNames } from './dialogs';
import { t } from './words';

type Token = Schemas['APIToken'];

const accessNames = { none: 'No access', ...tokenActionNames } as const;
const kindNames = { bearer: 'Bearer token', 'access-key': 'Access key (AK/SK)' } as const;
const allNamespaces = '*';
const maxDays = 3650;

const readToken = (token: string) => findNow('/tokens', ({ name }) => name === token);

const valuesOf = ({ namespaces, action, configAction }: Pick<Token, 'namespaces' | 'action' | 'configAction'>) => ({
  [t('Namespaces')]: namespaces.toSorted().join(', '),
  [t('Services')]: t(accessNames[action]),
  [t('Configurations')]: t(accessNames[configAction ?? 'none']),
});

const revocationOf = (seen: Token) =>
  basisOf({
    seen,
    read: () => readToken(seen.name),
    values: (token) => ({ ...valuesOf(token), [t('Expires')]: formatTime(token.expiresAt) }),
    tag: ({ tag }) => tag,
    isMine: (present) => present?.createdAt !== seen.createdAt,
  });

export function Tokens() {
  const tokens = useApi('/tokens', { limit: maxRows });
  const label = useNamespaceLabel();
  const scope = (ids: string[]) => (ids.includes(allNamespaces) ? t('All namespaces') : ids.map(label).join(', '));
  const columns: Column<Token>[] = [
    { title: 'Name', cell: ({ name, kind = 'bearer' }) => <Captioned text={name} caption={t(kindNames[kind])} /> },
    { title: 'Namespaces', cell: ({ namespaces }) => <UserText text={scope(namespaces)} max={500} /> },
    { title: 'Services', cell: ({ action }) => t(accessNames[action]) },
    { title: 'Configurations', cell: ({ configAction }) => t(accessNames[configAction ?? 'none']) },
    {
      title: 'Expires',
      cell: ({ expired, expiresAt }) => (expired ? <Status tone="bad">{t('expired')}</Status> : formatTime(expiresAt)),
    },
    {
      title: 'Actions',
      width: 240,
      cell: (token) => (
        <ConfirmButton
          name="revoke-token"
          action={t('Revoke')}
          subject={token.name}
          effect={t('Programs that use this token lose their access at once.')}
          danger
          basis={revocationOf(token)}
          apply={(reason, condition) =>
            api.DELETE('/token', { ...withQuery({ name: token.name, reason }), ...condition })
          }
        />
      ),
    },
  ];
  const create = (
    <ChangeButton label={t('New token')}>
      <TokenDialog />
    </ChangeButton>
  );
  return (
    <ListPanel
      title={t('API tokens')}
      actions={create}
      query={tokens}
      empty={<>{t('No tokens yet. Create one for a script or a pipeline.')}</>}
      columns={columns}
      rowKey={({ name }) => name}
    />
  );
}

type Fields = {
  name: string;
  days: string;
  kind: keyof typeof kindNames;
  action: Token['action'];
  configs: Token['action'];
};

function TokenDialog() {
  const [{ days, configs, ...spec }, bind] = useFields<Fields>({
    name: '',
    days: '90',
    kind: 'bearer',
    action: 'r',
    configs: 'none',
  });
  const [namespaces, setNamespaces] = useState<string[]>([]);
  const body = {
    ...spec,
    namespaces,
    configAction: configs === 'none' ? undefined : configs,
    ttl: `${Number(days) * 24}h`,
  };
  const access = Object.entries(accessNames).map(([value, name]) => ({ value, label: t(name) }));
  const kinds = Object.entries(kindNames).map(([value, name]) => ({ value, label: t(name) }));
  const useless = spec.action === 'none' && configs === 'none';
  const lostSecret = {
    partly: true,
    text: t('Its secret was lost with the response, and cannot be shown again. Revoke the token, and create it anew.'),
  };
  const basis = basisOf({
    read: () => readToken(spec.name),
    values: valuesOf,
    isMine: (present) => JSON.stringify(present && valuesOf(present)) === JSON.stringify(valuesOf(body)) && lostSecret,
    taken: () => t('A token with this name exists already.'),
  });
  return (
    <ChangeDialog
      name="new-token"
      action={t('Create token')}
      subject={spec.name}
      invalid={useless || namespaces.length === 0}
      basis={basis}
      apply={(reason) => bodyOf(api.POST('/tokens', { ...withQuery({ reason }), body }))}
      next={(token) => <SecretDialog {...token} />}
    >
      <TextInput label={t('Name')} required data-autofocus autoComplete="off" {...bind('name')} />
      <NamespaceChoice value={namespaces} onChange={setNamespaces} />
      <SimpleGrid cols={2}>
        <NativeSelect
          label={t('Services')}
          data={access}
          error={useless && t('Allow services or configurations.')}
          {...bind('action')}
        />
        <NativeSelect label={t('Configurations')} data={access} {...bind('configs')} />
        <NativeSelect label={t('Kind')} data={kinds} {...bind('kind')} />
        <TextInput label={t('Valid for days')} required type="number" min={1} max={maxDays} {...bind('days')} />
      </SimpleGrid>
    </ChangeDialog>
  );
}

function NamespaceChoice(props: { value: string[]; onChange: (ids: string[]) => void }) {
  const label = useNamespaceLabel();
  return (
    <Checkbox.Group label={t('Namespaces')} withAsterisk {...props}>
      <Stack gap={6} p={4} mah={170} style={{ overflowY: 'auto' }}>
        <Checkbox radius="sm" value={allNamespaces} label={t('All namespaces')} />
        {useNamespaces()?.map(({ id }) => (
          <Checkbox radius="sm" key={id} value={id} label={<UserText text={label(id)} max={300} />} />
        ))}
      </Stack>
    </Checkbox.Group>
  );
}

/** Only its button closes it: the secret cannot be shown again. */
function SecretDialog({ name, kind, secret }: Schemas['NewAPIToken']) {
  return (
    <Modal
      opened
      onClose={closeDialog}
      closeOnClickOutside={false}
      closeOnEscape={false}
      withCloseButton={false}
      size={520}
      title={
        <b>
          <UserText text={name} />
        </b>
      }
    >
      <Stack>
        <Notice tone="warn">{t('Copy the secret now. It is not shown again.')}</Notice>
        {kind === 'access-key' && t('The name is the access key (AK), and this is the secret key (SK).')}
        <Snippet text={secret} />
        <Group justify="end" gap="xs">
          <Copy text={secret} />
          <Button onClick={closeDialog}>{t('Close')}</Button>
        </Group>
      </Stack>
    </Modal>
  );
}
