import { Button, Center, Divider, Group, Stack, TextInput, Title } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import type { FormEvent } from 'react';
import { logIn } from '../api/session';
import { startOidc, useSignIn } from '../api/signin';
import { useFields } from '../change/fields';
import { t } from '../i18n';
import { ErrorNotice, Notice } from '../ui/status';
import { Hint } from '../ui/text';
import { Brand, Preferences } from './controls';

interface Props {
  /** Why the page is shown. */
  reason?: string;
  failure?: Error | null;
  /** Goes on without a login, where that is possible. */
  onLeave?: () => void;
}

/** Stands in for any page, so that a deep link still leads to its target after the login. */
export function Login({ reason, failure = null, onLeave }: Props) {
  const [credentials, bind] = useFields({ user: '', password: '' });
  const login = useMutation({ mutationFn: logIn });
  const signIn = useSignIn();
  const oidc = useMutation({ onMutate: login.reset, mutationFn: startOidc });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    oidc.reset();
    login.mutate(credentials);
  };
  return (
    <Center component="main" mih="90dvh" p="md">
      <Stack component="form" className="panel" w={400} p="xl" onSubmit={submit}>
        <Group justify="space-between">
          <Brand />
          <Preferences />
        </Group>
        <Title mt="sm">{t('Log in')}</Title>
        {reason && <Notice tone="plain">{reason}</Notice>}
        <ErrorNotice error={oidc.isIdle && login.isIdle ? failure : oidc.error} />
        {signIn?.oidc && (
          <>
            <Button loading={oidc.isPending} onClick={() => oidc.mutate()}>
              {t('Sign in with {name}', { name: signIn.oidcName || 'OpenID Connect' })}
            </Button>
            <Divider label={t('or with a password')} />
          </>
        )}
        <TextInput
          label={t('User')}
          required
          autoFocus
          autoComplete="username"
          autoCapitalize="none"
          {...bind('user')}
        />
        <TextInput
          label={t('Password')}
          required
          type="password"
          autoComplete="current-password"
          {...bind('password')}
        />
        <ErrorNotice error={login.error} />
        <Button type="submit" variant={signIn?.oidc ? 'default' : 'filled'} loading={login.isPending}>
          {t('Log in')}
        </Button>
        {onLeave && (
          <Button variant="default" onClick={onLeave}>
            {t('Continue without a login')}
          </Button>
        )}
        <Hint>
          {signIn?.ldap
            ? t('Use the name and password of your company account, or of a local one.')
            : t('One node printed the first password of admin on its standard output.')}
        </Hint>
      </Stack>
    </Center>
  );
}
