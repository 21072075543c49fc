import { Anchor, Group } from '@mantine/core';
import type { ReactNode } from 'react';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { contextPath, prefix } from '../../api/paths';
import { useApi } from '../../api/queries';
import { useCaller } from '../../api/session';
import { aiLink, defaultNamespace, useParam } from '../../app/location';
import { formatCount } from '../../i18n/format';
import { useCursors } from '../../ui/cursors';
import { DataTable, pageSize, type Column } from '../../ui/DataTable';
import { SearchFilter, useSearchText } from '../../ui/filters';
import { Empty, Page, Panel } from '../../ui/layout';
import { Loaded } from '../../ui/status';
import { Suggestion } from '../../ui/Suggestion';
import { Hint, maxName, UserText } from '../../ui/text';
import { EntryStatus, EntryView } from './EntryView';
import { kindNames } from './words';
import { t } from '../words';

const columns: Column<Schemas['AIEntry']>[] = [
  {
    title: 'Name',
    cell: (entry) => (
      <Anchor component={Link} href={aiLink(entry)} fw={500}>
        <UserText text={entry.name} max={maxName} />
      </Anchor>
    ),
  },
  { title: 'Kind', brief: true, cell: ({ kind }) => <span className="one-line">{t(kindNames[kind])}</span> },
  { title: 'Latest version', brief: true, cell: ({ version }) => <UserText text={version} /> },
  { title: 'Protocol', brief: true, cell: ({ protocol }) => <UserText text={protocol} max={40} /> },
  { title: 'Endpoints', brief: true, cell: (entry) => <EntryStatus {...entry} /> },
  { title: 'Description', cell: ({ description }) => <UserText text={description} /> },
];

/** The MCP servers and agents of a namespace, or with a name one of them. */
export function AIView(): ReactNode {
  const [namespace] = useParam('namespace');
  const [name] = useParam('name');
  const [version] = useParam('version');
  const [wanted] = useParam('kind');
  const kind = wanted === 'mcp' || wanted === 'agent' ? wanted : undefined;
  const entry = { namespace, kind, name, version } as const;
  return name ? <EntryView key={JSON.stringify(entry)} {...entry} /> : <EntryList namespace={namespace} />;
}

function EntryList({ namespace }: { namespace: string }): ReactNode {
  const filter = { namespace, q: useSearchText('q') };
  const { cursor, pager } = useCursors(filter);
  const query = useApi('/ai', { ...filter, cursor, limit: pageSize });
  const total = query.data && <Hint>{t('Total: {n}', { n: formatCount(query.data.total) })}</Hint>;
  return (
    <Page title={t('MCP and agents')}>
      <Group gap="xs">
        <SearchFilter name="q" label={t('Name')} />
      </Group>
      <Panel title={t('MCP servers and agents')} actions={total}>
        <Loaded query={query}>
          {(list) =>
            list.suggestion || (list.total === 0 && !filter.q) ? (
              <Empty>{list.suggestion ? <Suggestion name={list.suggestion} /> : <FirstSteps {...filter} />}</Empty>
            ) : (
              <>
                <DataTable
                  rows={list.items}
                  columns={columns}
                  rowKey={(entry) => aiLink(entry)}
                  empty="Nothing matches."
                />
                {pager(list.next, list.total)}
              </>
            )
          }
        </Loaded>
      </Panel>
    </Page>
  );
}

function FirstSteps({ namespace }: { namespace: string }): ReactNode {
  const { auth, user } = useCaller();
  const where = namespace === defaultNamespace ? '' : `?${new URLSearchParams({ namespaceId: namespace })}`;
  const url = `${location.origin}${prefix}${contextPath}/v3/admin/ai/mcp${where}`;
  const server = JSON.stringify({ name: 'demo', version: '1.0.0', protocol: 'stdio' });
  return (
    <>
      <p>
        {t('None in this namespace yet. Point the Nacos 3 client of an MCP server or agent at this address, or try:')}
      </p>
      <code className="user-text">{`curl ${auth ? `-u ${user} ` : ''}'${url}' -d 'serverSpecification=${server}'`}</code>
    </>
  );
}
