import { Anchor, Box } from '@mantine/core';
import { Link } from 'wouter';
import type { ListenedConfig } from '../../api/configs';
import { useApi } from '../../api/queries';
import { configLink } from '../../app/location';
import { t } from '../../i18n';
import { ApplicationAnchor } from '../../ui/anchors';
import { DataTable, type Column } from '../../ui/DataTable';
import { Panel } from '../../ui/layout';
import { Truncation } from '../../ui/ListPanel';
import { Place } from '../../ui/registry';
import { Loaded, Notice, Status } from '../../ui/status';
import { maxName, UserText } from '../../ui/text';
import { ListenerMistakes } from '../clients/Mistakes';
import { Unanswered } from '../config/Rollout';
import { isAddress, parseAddresses } from '../config/rules';
import { explainOutage } from './outage';

const columns: Column<ListenedConfig>[] = [
  {
    title: 'Data ID',
    cell: (config) => (
      <Anchor component={Link} href={configLink(config)} fw={500}>
        <UserText text={config.dataId} max={maxName} />
      </Anchor>
    ),
  },
  { title: 'Namespace', brief: true, cell: (config) => <Place of={config} /> },
  { title: 'Application', brief: true, cell: ({ app }) => <ApplicationAnchor name={app} /> },
  { title: 'Node', cell: ({ node }) => node },
  {
    title: 'Status',
    brief: true,
    cell: ({ current, missing }) =>
      current && missing ? (
        <Status tone="plain">{t('does not exist')}</Status>
      ) : (
        <Status tone={current ? 'good' : 'warn'}>{current ? t('current') : t('behind')}</Status>
      ),
  },
];

/** The configurations that a host listens to, in all namespaces that the caller may read. */
export function Listened({ text }: { text: string }) {
  const [address = '', ...more] = parseAddresses(text);
  if (more.length > 0 || !isAddress(address)) return <Notice tone="plain">{t('Enter one whole IP address.')}</Notice>;
  return <ListenedAt key={address} address={address} />;
}

/** With an application's name, it leaves out the listeners that give another. */
export function ListenedAt({ address, app }: { address: string; app?: string }) {
  const query = explainOutage(useApi('/configs/listeners', { address }));
  return (
    <>
      <Panel title={t('What {address} listens to, in all namespaces', { address })}>
        <Loaded query={query}>
          {({ items, total, unanswered }) => (
            <>
              <Box p={unanswered && 'sm'}>
                <Unanswered members={unanswered} />
              </Box>
              <DataTable
                rows={items.filter((item) => !app || !item.app || item.app === app)}
                columns={columns}
                rowKey={(item) => String(items.indexOf(item))}
                empty="It listens to no configuration."
              />
              <Truncation list={{ items, total }} />
            </>
          )}
        </Loaded>
      </Panel>
      <ListenerMistakes address={address} />
    </>
  );
}
