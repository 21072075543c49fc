import { ActionIcon, Button, Group, Stack, Text, useComputedColorScheme, useMantineColorScheme } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { KeyRound, Languages, LogOut, Moon, Sun } from 'lucide-react';
import type { ReactNode } from 'react';
import { logOut, useCaller } from '../api/session';
import { openDialog } from '../change/ChangeDialog';
import { t, toggleLanguage } from '../i18n';
import { ErrorNotice } from '../ui/status';
import { Hint, UserText } from '../ui/text';
import logo from './logo.svg';
import { showLogin } from './optionalLogin';
import { PasswordDialog } from './PasswordDialog';
import { forgetUnsaved, mayLeave } from './unsaved';

export function Brand() {
  return (
    <Group gap={10} wrap="nowrap">
      <img src={logo} alt="" width={26} height={26} />
      <Text fw={650} fz={17}>
        rollcall
      </Text>
    </Group>
  );
}

export function IconButton({ label, ...rest }: { label: string; onClick: () => void; children: ReactNode }) {
  return <ActionIcon variant="default" size={32} aria-label={label} title={label} {...rest} />;
}

export function Preferences() {
  const { toggleColorScheme } = useMantineColorScheme();
  const dark = useComputedColorScheme() === 'dark';
  return (
    <Group gap={6}>
      <IconButton label="English / 中文" onClick={toggleLanguage}>
        <Languages size={16} />
      </IconButton>
      <IconButton label={dark ? t('Light mode') : t('Dark mode')} onClick={toggleColorScheme}>
        {dark ? <Sun size={16} /> : <Moon size={16} />}
      </IconButton>
    </Group>
  );
}

export function AccountControls() {
  const { user, source } = useCaller();
  const logout = useMutation({ onMutate: forgetUnsaved, mutationFn: logOut });
  return (
    <Stack gap="xs" p="xs">
      <ErrorNotice error={logout.error} />
      <Hint>
        <UserText text={user ? t('Logged in as {user}', { user }) : t('Not logged in')} />
      </Hint>
      <Group justify="space-between" gap={6}>
        <Preferences />
        {!user && (
          <Button size="xs" h={32} variant="default" onClick={() => showLogin('chosen')}>
            {t('Log in')}
          </Button>
        )}
        {user && (
          <Group gap={6}>
            {!source && (
              <IconButton label={t('Change password')} onClick={() => openDialog(<PasswordDialog />)}>
                <KeyRound size={16} />
              </IconButton>
            )}
            <IconButton label={t('Log out')} onClick={() => mayLeave() && logout.mutate()}>
              <LogOut size={16} />
            </IconButton>
          </Group>
        )}
      </Group>
    </Stack>
  );
}
