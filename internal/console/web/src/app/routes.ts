import {
  Activity,
  AppWindow,
  Bot,
  Boxes,
  Cable,
  FileCog,
  FolderTree,
  History,
  Network,
  PencilRuler,
  LayoutDashboard,
  ScanSearch,
  Server,
  ShieldAlert,
  SlidersHorizontal,
  Users,
  type LucideIcon,
} from 'lucide-react';
import type { ReactNode } from 'react';
import { useLocation } from 'wouter';
import 'uplot/dist/uPlot.min.css';
import {
  useMayReadAI,
  useMayUseServices,
  useOffersAdministration,
  useReadsNothing,
  useReadsOnlyAI,
  useReadsOnlyConfigs,
} from '../api/session';
import type { Message } from '../i18n';
import '../pages/ai/ai.css';
import '../pages/changes/changes.css';
import { ConfigsPage } from '../pages/configs/ConfigsPage';
import { ConfigPage } from '../pages/config/ConfigPage';
import { OverviewPage } from '../pages/overview/OverviewPage';
import { ServicePage } from '../pages/service/ServicePage';
import { ServicesPage } from '../pages/services/ServicesPage';
import { pageOnDemand } from '../ui/OnDemand';
import { defaultNamespace, link, useParam } from './location';

interface Section {
  path: string;
  /** Stands above it in the menu. */
  heading?: Message;
  /** The page shows one namespace or all. It takes them from the parameter "in", where none means all. */
  scoped?: boolean;
  title: Message;
  Icon: LucideIcon;
  View: () => ReactNode;
  adminOnly?: boolean;
  /** The page needs the permission to read every namespace. */
  clusterWide?: boolean;
  /** The page is about services. */
  registry?: boolean;
  /** The page is about configurations. */
  configs?: boolean;
}

const AIPage = pageOnDemand('ai', async () => (await import('../pages/ai/AIView')).AIView);
const AccessPage = pageOnDemand('access', async () => (await import('../pages/access/AccessPage')).AccessPage);
const ApplicationsPage = pageOnDemand(
  'applications',
  async () => (await import('../pages/applications/ApplicationsPage')).ApplicationsPage,
);
const AuditPage = pageOnDemand('audit', async () => (await import('../pages/AuditPage')).AuditPage);
const ChangesPage = pageOnDemand('changes', async () => (await import('../pages/changes/ChangesPage')).ChangesPage);
const ExplainPage = pageOnDemand('explain', async () => (await import('../pages/ExplainPage')).ExplainPage);
const SettingsPage = pageOnDemand('settings', async () => (await import('../pages/SettingsPage')).SettingsPage);
const ClientsPage = pageOnDemand('clients', async () => (await import('../pages/clients/ClientsPage')).ClientsPage);
const NodesPage = pageOnDemand('nodes', async () => (await import('../pages/nodes/NodesPage')).NodesPage);
const WeakSpotsPage = pageOnDemand('weak-spots', async () => (await import('../pages/WeakSpotsPage')).WeakSpotsPage);
const NamespacesPage = pageOnDemand(
  'namespaces',
  async () => (await import('../pages/namespaces/NamespacesPage')).NamespacesPage,
);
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

const overview: Section = { path: '/', title: 'Overview', Icon: LayoutDashboard, View: OverviewPage, registry: true };

const registry: Section[] = [
  { path: '/services', title: 'Services', Icon: Boxes, View: ServicesPage },
  { path: '/instances', title: 'Instances', Icon: Network, View: InstancesPage, scoped: true },
  { path: '/applications', title: 'Applications', Icon: AppWindow, View: ApplicationsPage, scoped: true },
  { path: '/overrides', title: 'Overrides', Icon: PencilRuler, View: OverridesPage, scoped: true },
  { path: '/weak-spots', title: 'Weak spots', Icon: ShieldAlert, View: WeakSpotsPage, scoped: true },
  { path: '/explain', title: 'Explain', Icon: ScanSearch, View: ExplainPage },
];

const configuration: Section[] = [
  { path: '/configs', title: 'Configurations', Icon: FileCog, View: ConfigsPage, configs: true },
  { path: '/ai', title: 'MCP and agents', Icon: Bot, View: AIPage },
];

const cluster: Section[] = [
  { path: '/changes', title: 'Changes', Icon: Activity, View: ChangesPage, configs: true, scoped: true },
  { path: '/clients', title: 'Clients', Icon: Cable, View: ClientsPage, clusterWide: true },
  { path: '/namespaces', title: 'Namespaces', Icon: FolderTree, View: NamespacesPage },
  { path: '/nodes', title: 'Nodes', Icon: Server, View: NodesPage },
  { path: '/access', title: 'Access', Icon: Users, View: AccessPage, adminOnly: true },
  { path: '/audit', title: 'Audit log', Icon: History, View: AuditPage, adminOnly: true, scoped: true },
  { path: '/settings', title: 'Settings', Icon: SlidersHorizontal, View: SettingsPage },
];

const sections: Section[] = [
  overview,
  ...registry.map((section): Section => ({ ...section, heading: 'Registry', registry: true })),
  ...configuration.map((section): Section => ({ ...section, heading: 'Configuration' })),
  ...cluster.map((section): Section => ({ ...section, heading: 'Cluster' })),
];

/** The pages that the menu does not list, with the section that each belongs to. */
export const subpages = [
  { path: '/service', section: '/services', View: ServicePage },
  { path: '/application', section: '/applications', View: ApplicationPage },
  { path: '/host', section: '/instances', View: HostPage },
  { path: '/client', section: '/clients', View: ClientPage },
  { path: '/config', section: '/configs', View: ConfigPage },
];

/** The path of the section that the page belongs to. */
export function useSectionPath() {
  const [here] = useLocation();
  return subpages.find(({ path }) => path === here)?.section ?? here;
}

export const isScoped = (path: string) => sections.some((section) => section.path === path && section.scoped);

/** Whether a page always covers all namespaces. */
export const spansAll = (path: string) =>
  ['/', '/host', '/clients', '/client', '/namespaces', '/nodes', '/settings'].includes(path);

export const isAdministration = (path: string) =>
  sections.some((section) => section.path === path && section.adminOnly);

/** The namespace that the header shows, or '' for all. */
export function useChosenNamespace() {
  const [here] = useLocation();
  const [namespace] = useParam('namespace');
  const [scope] = useParam('in');
  return isScoped(here) ? scope : namespace;
}

/** The sections that the caller may open, with links that stay in the chosen namespace. */
export function useSections() {
  const admin = useOffersAdministration();
  const readsAll = useMayUseServices('r', '*');
  const onlyConfigs = useReadsOnlyConfigs();
  const readsAI = useMayReadAI();
  const onlyAI = useReadsOnlyAI();
  const nothing = useReadsNothing();
  const [namespace] = useParam('namespace');
  const chosen = useChosenNamespace();
  const hrefOf = ({ path, scoped }: Section) => {
    // Nobody may have chosen the default, which must not hide the records of accounts and of other namespaces.
    const showsAll = !scoped || (path === '/audit' && chosen === defaultNamespace);
    return link(path, { namespace: chosen || namespace, in: showsAll ? '' : chosen });
  };
  return sections
    .filter(({ adminOnly, clusterWide }) => (admin || !adminOnly) && (readsAll || !clusterWide))
    .filter(({ registry }) => !(registry && onlyConfigs))
    .filter(({ path, registry, configs }) =>
      path === '/ai' ? readsAI : !((onlyAI || nothing) && (registry || configs)),
    )
    .map((section) => ({ ...section, href: hrefOf(section) }));
}
