import { Anchor, AppShell, Box, Burger, Group, NavLink, Stack } from '@mantine/core';
import { useDisclosure } from '@mantine/hooks';
import { Notifications } from '@mantine/notifications';
import { useEffect } from 'react';
import { Redirect, Route, Switch } from 'wouter';
import { Link, useLocation } from 'wouter';
import { useMayUseConfigs } from '../api/session';
import { closeDialog, DialogOutlet } from '../change/ChangeDialog';
import { t } from '../i18n';
import { ConfigPage } from '../pages/config/ConfigPage';
import { DraftCount } from '../pages/drafts/Drafts';
import { ServicePage } from '../pages/service/ServicePage';
import { Empty, Page } from '../ui/layout';
import { pageOnDemand } from '../ui/OnDemand';
import { ConnectionMark, ConnectionWarning } from './connection';
import { AccountControls, Brand } from './controls';
import { useReadableNamespace } from './namespaces';
import { Palette } from './Palette';
import { useSections } from './routes';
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
          <Box flex={1}>
            <Brand />
          </Box>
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
      <Notifications zIndex={150} position="bottom-center" containerWidth={520} notificationMaxHeight="100dvh" />
    </AppShell>
  );
}

const ApplicationPage = pageOnDemand(
  'application',
  async () => (await import('../pages/applications/ApplicationPage')).ApplicationPage,
);
const ClientPage = pageOnDemand('client', async () => (await import('../pages/clients/ClientPage')).ClientPage);
const HostPage = pageOnDemand('host', async () => (await import('../pages/HostPage')).HostPage);
const InstancesPage = pageOnDemand(
  'instances',
  async () => (await import('../pages/instances/InstancesPage')).InstancesPage,
);
const OverridesPage = pageOnDemand(
  'overrides',
  async () => (await import('../pages/instances/OverridesPage')).OverridesPage,
);

/** The pages that the menu does not list, with the section that each belongs to. */
const subpages = [
  { path: '/service', section: '/services', View: ServicePage },
  { path: '/instances', section: '/services', View: InstancesPage },
  { path: '/overrides', section: '/services', View: OverridesPage },
  { path: '/application', section: '/applications', View: ApplicationPage },
  { path: '/host', section: '/applications', View: HostPage },
  { path: '/client', section: '/clients', View: ClientPage },
  { path: '/config', section: '/configs', View: ConfigPage },
];

function Navigation({ onNavigate }: { onNavigate: () => void }) {
  const [here] = useLocation();
  const section = subpages.find(({ path }) => path === here)?.section ?? here;
  const readsConfigs = useMayUseConfigs('r');
  useEffect(() => {
    if (!location.hash) scrollTo(0, 0);
    return closeDialog;
  }, [here]);
  return (
    <Stack gap={2} flex={1}>
      {useSections().map(({ path, href, title, Icon }) => (
        <NavLink
          key={path}
          component={Link}
          href={href}
          label={t(title)}
          leftSection={<Icon size={17} />}
          rightSection={path === '/configs' && readsConfigs && <DraftCount />}
          aria-current={path === section ? 'page' : undefined}
          py={6}
          bdrs="md"
          fw={500}
          onClick={onNavigate}
        />
      ))}
    </Stack>
  );
}

function Routes() {
  useReadableNamespace();
  const sections = useSections();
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
