import { Checkbox, NativeSelect, SimpleGrid, TextInput } from '@mantine/core';
import { useState, type ChangeEvent } from 'react';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { maxRows, useApi } from '../../api/queries';
import { defaultNamespace, useParam } from '../../app/location';
import { useNamespaceLabel, useNamespaces } from '../../app/namespaces';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { SuggestInput } from '../../change/SuggestInput';
import { revealControls } from '../../i18n/format';
import { UserText } from '../../ui/text';
import { isGranted } from './basis';
import { actionNames, adminRole } from './dialogs';
import { t } from './words';

type Parts = { namespace: string; kind: '' | 'naming' | 'config' | 'ai'; group: string; name: string };
type Bind = (name: keyof Parts) => {
  value: string;
  onChange: (event: ChangeEvent<HTMLInputElement | HTMLSelectElement>) => void;
};

const orAll = (text: string) => text.trim() || '*';

const resourceOf = ({ namespace, kind, group, name }: Parts) =>
  `${namespace}:${kind === 'ai' ? '*' : orAll(group)}:${kind ? `${kind}/${orAll(name)}` : '*'}`;

/** MCP servers and agents have no group. Their names are listed for one namespace. */
function AINameField({ namespace, bind }: { namespace: string; bind: Bind }) {
  const known = useApi('/ai', { namespace, limit: maxRows }, 30_000).data?.items ?? [];
  return (
    <SuggestInput label={t('Name')} placeholder={t('All')} options={known.map(({ name }) => name)} {...bind('name')} />
  );
}

/** The lists from which a resource is built. Group and name may also be patterns, or not exist yet. */
function ResourceFields({ parts, bind }: { parts: Parts; bind: Bind }) {
  const label = useNamespaceLabel();
  const ids = useNamespaces()?.map(({ id }) => id) ?? [defaultNamespace];
  const scope = { namespace: parts.namespace === '*' ? '' : parts.namespace, limit: maxRows };
  const services = useApi('/services', scope, 30_000).data?.items ?? [];
  const configs = useApi('/configs', scope, 30_000).data?.items ?? [];
  const known = [
    ...(parts.kind === 'config' ? [] : services.map(({ group, service }) => ({ group, name: service }))),
    ...(parts.kind === 'naming' ? [] : configs.map(({ group, dataId }) => ({ group, name: dataId }))),
  ];
  const inGroup = known.filter(({ group }) => parts.group === group || orAll(parts.group).includes('*'));
  const namespaces = [
    ...ids.filter((id) => !/[:*]/.test(id)).map((id) => ({ value: id, label: revealControls(label(id)) })),
    { value: '*', label: t('All namespaces') },
  ];
  const kinds = [
    { value: '', label: t('All kinds') },
    { value: 'naming', label: t('Services') },
    { value: 'config', label: t('Configurations') },
    { value: 'ai', label: t('MCP servers and agents') },
  ];
  return (
    <SimpleGrid cols={{ base: 1, xs: 2 }}>
      <NativeSelect label={t('Namespace')} data={namespaces} {...bind('namespace')} />
      <NativeSelect label={t('Kind')} data={kinds} {...bind('kind')} />
      {parts.kind === 'ai' ? (
        <AINameField namespace={scope.namespace} bind={bind} />
      ) : (
        <SuggestInput
          label={t('Group')}
          placeholder={t('All')}
          options={known.map(({ group }) => group)}
          {...bind('group')}
        />
      )}
      {parts.kind && parts.kind !== 'ai' && (
        <SuggestInput
          label={parts.kind === 'config' ? t('Data ID') : t('Service')}
          placeholder={t('All')}
          options={inGroup.map(({ name }) => name)}
          {...bind('name')}
        />
      )}
    </SimpleGrid>
  );
}

/** Grants a permission that is built from lists, or typed. */
export function PermissionDialog({ roles }: { roles: Schemas['Role'][] }) {
  const [fields, bind] = useFields<Omit<Schemas['Permission'], 'resource'>>({ role: '', action: 'r' });
  const [chosen] = useParam('namespace');
  const listed = useNamespaces()?.some(({ id }) => id === chosen) && !/[:*]/.test(chosen);
  const namespace = listed ? chosen : defaultNamespace;
  const [parts, bindPart] = useFields<Parts>({ namespace, kind: '', group: '', name: '' });
  const [typed, setTyped] = useState<string>();
  const resource = typed ?? resourceOf(parts);
  const names = roles.map(({ name }) => name).filter((name) => name !== adminRole);
  const actions = Object.entries(actionNames).map(([value, name]) => ({ value, label: t(name) }));
  const role = { label: t('Role'), required: true, 'data-autofocus': true, ...bind('role') };
  return (
    <ChangeDialog
      name="grant-permission"
      action={t('Grant permission')}
      subject={resource}
      effect={names.length > 0 ? t('In a group or a name, * matches any text.') : t('Assign a role to a user first.')}
      isStored={() => isGranted({ ...fields, resource })}
      apply={(reason) => bodyOf(api.PUT('/permission', withQuery({ ...fields, resource, reason })))}
      report={({ warning }) => ({ partly: !!warning, text: <UserText text={warning ?? resource} max={600} /> })}
    >
      {typed === undefined ? (
        <>
          <NativeSelect data={['', ...names].map((value) => ({ value, label: revealControls(value) }))} {...role} />
          <ResourceFields parts={parts} bind={bindPart} />
        </>
      ) : (
        <>
          <SuggestInput options={names} {...role} />
          <TextInput
            label={t('Resource')}
            required
            description={t(
              'NAMESPACE:GROUP:naming/SERVICE, NAMESPACE:GROUP:config/DATAID or NAMESPACE:*:ai/NAME, with the id of the namespace',
            )}
            value={typed}
            onChange={({ target }) => setTyped(target.value)}
          />
        </>
      )}
      <Checkbox
        label={t('Type the resource')}
        checked={typed !== undefined}
        onChange={({ target }) => setTyped(target.checked ? resource : undefined)}
      />
      <NativeSelect label={t('Allows')} data={actions} {...bind('action')} />
    </ChangeDialog>
  );
}
