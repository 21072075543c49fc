import { TextInput } from '@mantine/core';
import { changePassword, renewLogin, useCaller } from '../api/session';
import { usePasswordRule } from '../api/signin';
import { ChangeDialog } from '../change/ChangeDialog';
import { useFields } from '../change/fields';
import { t } from '../i18n';

/** Changes the caller's own password. */
export function PasswordDialog() {
  const { user = '' } = useCaller();
  const [{ repeated, ...change }, bind] = useFields({ oldPassword: '', password: '', repeated: '' });
  const rule = usePasswordRule();
  const differs = repeated !== change.password;
  const secret = { required: true, type: 'password', autoComplete: 'new-password' };
  return (
    <ChangeDialog
      name="own-password"
      action={t('Change password')}
      subject={user}
      effect={t(
        'A new password ends your other logins. Applications lose their instances, lists and configurations: move them to another user first.',
      )}
      withoutReason
      invalid={differs}
      isStored={() => renewLogin(user, change.password)}
      apply={() => changePassword(user, change)}
    >
      <TextInput
        label={t('Current password')}
        {...secret}
        autoComplete="current-password"
        data-autofocus
        {...bind('oldPassword')}
      />
      <TextInput label={t('New password')} description={rule} {...secret} {...bind('password')} />
      <TextInput
        label={t('Repeat the new password')}
        error={repeated && differs && t('The passwords differ.')}
        {...secret}
        {...bind('repeated')}
      />
    </ChangeDialog>
  );
}
