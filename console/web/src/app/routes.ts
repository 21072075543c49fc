import {
  Activity,
  AppWindow,
  Bot,
  Boxes,
  Cable,
  FileCog,
  FolderTree,
  History,
  LayoutDashboard,
  ScanSearch,
  Server,
  ShieldAlert,
  SlidersHorizontal,
  Users,
  type LucideIcon,
} from 'lucide-react';
import type { ReactNode } from 'react';
import 'uplot/dist/uPlot.min.css';
import { useIsAdmin, useMayReadAI, useMayUseServices, useReadsOnlyAI, useReadsOnlyConfigs } from '../api/session';
import type { Message } from '../i18n';
import '../pages/ai/ai.css';
import '../pages/changes/changes.css';
import { ConfigsPage } from '../pages/configs/ConfigsPage';
import { OverviewPage } from '../pages/overview/OverviewPage';
import { ServicesPage } from '../pages/services/ServicesPage';
import { pageOnDemand } from '../ui/OnDemand';
import { link, useParam } from './location';

interface Section {
  path: string;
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

const sections: Section[] = [
  { path: '/', title: 'Overview', Icon: LayoutDashboard, View: OverviewPage, registry: true },
  { path: '/services', title: 'Services', Icon: Boxes, View: ServicesPage, registry: true },
  { path: '/applications', title: 'Applications', Icon: AppWindow, View: ApplicationsPage, registry: true },
  { path: '/configs', title: 'Configurations', Icon: FileCog, View: ConfigsPage, configs: true },
  { path: '/ai', title: 'MCP and agents', Icon: Bot, View: AIPage },
  { path: '/changes', title: 'Changes', Icon: Activity, View: ChangesPage, configs: true },
  { path: '/weak-spots', title: 'Weak spots', Icon: ShieldAlert, View: WeakSpotsPage, registry: true },
  { path: '/explain', title: 'Explain', Icon: ScanSearch, View: ExplainPage, registry: true },
  { path: '/clients', title: 'Clients', Icon: Cable, View: ClientsPage, clusterWide: true },
  { path: '/namespaces', title: 'Namespaces', Icon: FolderTree, View: NamespacesPage },
  { path: '/nodes', title: 'Nodes', Icon: Server, View: NodesPage },
  { path: '/access', title: 'Access', Icon: Users, View: AccessPage, adminOnly: true },
  { path: '/audit', title: 'Audit log', Icon: History, View: AuditPage, adminOnly: true },
  { path: '/settings', title: 'Settings', Icon: SlidersHorizontal, View: SettingsPage },
];

/** The sections that the caller may open, with links that stay in the present namespace. */
export function useSections() {
  const admin = useIsAdmin();
  const readsAll = useMayUseServices('r', '*');
  const onlyConfigs = useReadsOnlyConfigs();
  const readsAI = useMayReadAI();
  const onlyAI = useReadsOnlyAI();
  const [namespace] = useParam('namespace');
  return sections
    .filter(({ adminOnly, clusterWide }) => (admin || !adminOnly) && (readsAll || !clusterWide))
    .filter(({ registry }) => !(registry && onlyConfigs))
    .filter(({ path, registry, configs }) => (path === '/ai' ? readsAI : !(onlyAI && (registry || configs))))
    .map((section) => ({ ...section, href: link(section.path, { namespace }) }));
}
