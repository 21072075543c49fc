import { Anchor, Box, Group, SimpleGrid } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { useApi, type QueryOf } from '../../api/queries';
import { aiLink } from '../../app/location';
import { useNamespaceLabel } from '../../app/namespaces';
import { SecretsButton } from '../../editor/SecretsButton';
import { formatCount, revealControls } from '../../i18n/format';
import { DataTable, Pager, pageSize, type Column } from '../../ui/DataTable';
import { Empty, Facts, Page, Panel } from '../../ui/layout';
import { Loaded, Status } from '../../ui/status';
import { Ago, Hint, maxName, UserText } from '../../ui/text';
import { kindNames } from './words';
import { t } from '../words';

type Detail = Schemas['AIDetail'];

const sources = { live: 'Live instance', front: 'Gateway', card: 'Agent card' } as const;

/** An address is no link: its provider chose the scheme. */
const endpointColumns: Column<Schemas['AIEndpoint'] & { id: number }>[] = [
  { title: 'Address', cell: ({ address }) => <UserText text={address} max={maxName} /> },
  { title: 'Protocol', brief: true, cell: ({ protocol }) => <UserText text={protocol} max={40} /> },
  { title: 'Source', brief: true, cell: ({ source }) => t(sources[source]) },
];

export function EntryStatus({ live, disabled, damaged }: Schemas['AIEntry']): ReactNode {
  if (damaged) return <Status tone="bad">{t('damaged')}</Status>;
  if (disabled) return <Status tone="plain">{t('disabled')}</Status>;
  if (live === undefined) return null;
  return <Status tone={live > 0 ? 'good' : 'warn'}>{t('{n} live', { n: formatCount(live) })}</Status>;
}

/** One version. The node masks its secrets, and sends them only on request. */
export function EntryView(entry: QueryOf<'/ai/entry'> & { namespace: string }): ReactNode {
  const [showSecrets, setShowSecrets] = useState(false);
  const query = useApi('/ai/entry', { ...entry, showSecrets });
  const place = [query.data && t(kindNames[query.data.kind]), useNamespaceLabel()(entry.namespace)];
  return (
    <Page
      title={entry.name}
      subtitle={<UserText text={place.filter(Boolean).join(' · ')} max={maxName} />}
      actions={
        <>
          {query.data && <EntryStatus {...query.data} />}
          {(showSecrets || query.data?.masked) && (
            <SecretsButton size="xs" revealed={showSecrets} onChange={setShowSecrets} />
          )}
        </>
      }
    >
      <Loaded query={query}>
        {(detail) => (
          <>
            <Facts
              facts={[
                [t('Version'), <UserText text={detail.version} />],
                [t('Protocol'), detail.protocol && <UserText text={detail.protocol} />],
                [t('Description'), detail.description && <Prose text={detail.description} />],
              ]}
            />
            <SimpleGrid cols={{ base: 1, lg: 2 }} style={{ alignItems: 'start' }}>
              <Panel title={t('Endpoints')}>
                <DataTable
                  rows={detail.endpoints.map((endpoint, id) => ({ ...endpoint, id }))}
                  columns={endpointColumns}
                  rowKey={({ id }) => String(id)}
                  empty={
                    <>{t(detail.live === undefined ? 'It needs none: its clients start it.' : 'No live endpoint.')}</>
                  }
                />
              </Panel>
              <Versions {...detail} />
            </SimpleGrid>
            <Tools {...detail} />
            <Panel title={t('Specification')}>
              <Box p="md">
                <Json value={detail.specification} />
              </Box>
            </Panel>
          </>
        )}
      </Loaded>
    </Page>
  );
}

function Versions(detail: Detail): ReactNode {
  const columns: Column<Schemas['AIVersion']>[] = [
    {
      title: 'Version',
      cell: ({ version, latest }) => (
        <Group gap="xs">
          {version === detail.version ? (
            <b aria-current>
              <UserText text={version} />
            </b>
          ) : (
            <Anchor component={Link} href={aiLink(detail, version)}>
              <UserText text={version} />
            </Anchor>
          )}
          {latest && <Status tone="plain">{t('latest')}</Status>}
        </Group>
      ),
    },
    {
      title: 'Released',
      brief: true,
      cell: ({ released = '' }) => (Date.parse(released) ? <Ago time={released} /> : <UserText text={released} />),
    },
  ];
  return (
    <Panel title={t('Versions')}>
      <DataTable rows={detail.versions} columns={columns} rowKey={({ version }) => version} />
    </Panel>
  );
}

function Tools({ kind, tools }: Detail): ReactNode {
  const [wanted, setPage] = useState(0);
  const pages = Math.ceil(tools.length / pageSize);
  const page = Math.min(wanted, pages - 1);
  const total = <Hint>{t('Total: {n}', { n: formatCount(tools.length) })}</Hint>;
  return (
    <Panel title={t(kind === 'mcp' ? 'Tools' : 'Skills')} actions={total}>
      {tools.length === 0 && <Empty>{t('This version lists none.')}</Empty>}
      <ul className="rows">
        {tools.slice(page * pageSize, (page + 1) * pageSize).map(({ name, description, definition }, i) => (
          <li key={page * pageSize + i}>
            <b>
              <UserText text={name} max={maxName} />
            </b>
            <Prose text={description} />
            <details className="definition">
              <summary>{t(kind === 'mcp' ? 'Schema' : 'Detail')}</summary>
              <Json value={definition} />
            </details>
          </li>
        ))}
      </ul>
      {pages > 1 && <Pager page={page} pages={pages} onChange={setPage} />}
    </Panel>
  );
}

/** A description is not cut: a model reads all of it. */
function Prose({ text }: { text: string }): ReactNode {
  return (
    <div className="prose">
      <UserText text={text.trim()} max={Infinity} />
    </div>
  );
}

function Json({ value }: { value: unknown }): ReactNode {
  return <pre className="json">{revealControls(JSON.stringify(value, null, 2))}</pre>;
}
