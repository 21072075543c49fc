import { NativeSelect, TextInput } from '@mantine/core';
import { api, withQuery, type Schemas } from '../../api/client';
import { ChangeDialog } from '../../change/ChangeDialog';
import { useFields } from '../../change/fields';
import { t } from '../../i18n';

export const actionNames = { r: 'Read', w: 'Write', rw: 'Read and write' } as const;

/** Creates a user, or sets the password of an existing one. */
export function UserDialog({ existing = '' }: { existing?: string }) {
  const [{ user, password }, bind] = useFields({ user: existing, password: '' });
  const apply = (reason: string): Promise<unknown> =>
    existing
      ? api.PUT('/user', { ...withQuery({ user, reason }), body: { password } })
      : api.POST('/users', { ...withQuery({ reason }), body: { user, password } });
  return (
    <ChangeDialog
      action={existing ? t('Set password') : t('Save')}
      title={existing ? undefined : t('New user')}
      subject={user}
      apply={apply}
    >
      {!existing && <TextInput label={t('User')} required data-autofocus autoComplete="off" {...bind('user')} />}
      <TextInput
        label={t('Password')}
        required
        data-autofocus
        type="password"
        autoComplete="new-password"
        {...bind('password')}
      />
    </ChangeDialog>
  );
}

export function RoleDialog() {
  const [fields, bind] = useFields({ user: '', role: '' });
  return (
    <ChangeDialog
      action={t('Assign role')}
      subject={fields.role}
      effect={t('A role exists while a user has it.')}
      apply={(reason) => api.PUT('/role', withQuery({ ...fields, reason }))}
    >
      <TextInput label={t('User')} required data-autofocus {...bind('user')} />
      <TextInput label={t('Role')} required {...bind('role')} />
    </ChangeDialog>
  );
}

export function PermissionDialog() {
  const [fields, bind] = useFields<Schemas['Permission']>({ role: '', resource: 'public:*:*', action: 'r' });
  const actions = Object.entries(actionNames).map(([value, name]) => ({ value, label: t(name) }));
  return (
    <ChangeDialog
      action={t('Grant permission')}
      subject={fields.resource}
      apply={(reason) => api.PUT('/permission', withQuery({ ...fields, reason }))}
    >
      <TextInput label={t('Role')} required data-autofocus {...bind('role')} />
      <TextInput
        label={t('Resource')}
        required
        description={t('namespace:group:naming/service, where * matches any text')}
        {...bind('resource')}
      />
      <NativeSelect label={t('Allows')} data={actions} {...bind('action')} />
    </ChangeDialog>
  );
}
