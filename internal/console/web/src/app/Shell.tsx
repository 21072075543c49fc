import { Anchor, AppShell, Box, Burger, Group } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { Notifications } from '@mantine/notifications';
import { Redirect, Route, Switch, useLocation } from 'wouter';
import { useReadsNothing } from '../api/session';
import { DialogOutlet } from '../change/ChangeDialog';
import { t } from '../i18n';
import { Empty, Page } from '../ui/layout';
import { Notice } from '../ui/status';
import { ConnectionMark, ConnectionWarning } from './connection';
import { AccountControls, Brand } from './controls';
import { NamespaceChoice } from './NamespaceChoice';
import { useReadableNamespace } from './namespaces';
import { Navigation } from './Navigation';
import { Palette } from './Palette';
import { subpages, useSections } from './routes';
import { Undecided } from './Undecided';

export function Shell() {
  const [opened, menu] = useDisclosure();
  return (
    <AppShell
      header={{ height: 56 }}
      navbar={{ width: 208, breakpoint: 'md', collapsed: { mobile: !opened } }}
      padding={{ base: 'sm', sm: 'lg' }}
    >
      <AppShell.Header>
        <Group h="100%" px="md" gap="xs" wrap="nowrap">
          <Anchor className="skip" href="#content">
            {t('Skip to content')}
          </Anchor>
          <Burger
            size="sm"
            hiddenFrom="md"
            aria-label={t('Menu')}
            aria-expanded={opened}
            opened={opened}
            onClick={menu.toggle}
          />
          <Box visibleFrom="sm" w={{ md: 202 }} mr={{ base: 'md', md: 0 }}>
            <Brand />
          </Box>
          <NamespaceChoice />
          <ConnectionMark />
          <Palette />
        </Group>
      </AppShell.Header>
      <AppShell.Navbar p="xs" visibleFrom={opened ? undefined : 'md'} style={{ overflowY: 'auto' }}>
        <Navigation onNavigate={menu.close} />
        <AccountControls />
      </AppShell.Navbar>
      <AppShell.Main id="content">
        <ConnectionWarning />
        <Undecided />
        <Routes />
      </AppShell.Main>
      <DialogOutlet />
      {/* Not in the corner, where an offer to undo would cover the buttons of the last rows. */}
      {/* Selecting the text of a notice, or scrolling over it, must not take its Undo button away. */}
      <Notifications
        zIndex={150}
        position="bottom-center"
        containerWidth={520}
        notificationMaxHeight="100dvh"
        allowDragDismiss={false}
        allowScrollDismiss={false}
      />
    </AppShell>
  );
}

function Routes() {
  useReadableNamespace();
  const sections = useSections();
  const [here] = useLocation();
  if (useReadsNothing() && !sections.some(({ path }) => path === here))
    return (
      <Page title={t('No permission')}>
        <Notice tone="warn">{t('You have no permission in any namespace. Ask an administrator.')}</Notice>
      </Page>
    );
  return (
    <Switch>
      {[...sections, ...subpages].map(({ path, View }) => (
        <Route key={path} path={path} component={View} />
      ))}
      {/* For an account that has no overview. */}
      <Route path="/">
        <Redirect to={`${sections[0]!.path}${location.search}`} replace />
      </Route>
      <Route>
        <Page title={t('Not found')}>
          <Empty>{t('There is no such page, or your account may not open it.')}</Empty>
        </Page>
      </Route>
    </Switch>
  );
}
