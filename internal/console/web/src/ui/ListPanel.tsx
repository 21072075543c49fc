import { Box } from '@mantine/core';
import type { ReactElement, ReactNode } from 'react';
import { t, type Message } from '../i18n';
import { formatCount } from '../i18n/format';
import { DataTable, type Column } from './DataTable';
import { Panel } from './layout';
import { Loaded } from './status';
import { Hint } from './text';

interface List<Row> {
  items: Row[];
  next?: string;
  total?: number;
}

interface Props<Row> {
  title: string;
  actions?: ReactNode;
  /** Stands above the rows. */
  note?: ReactNode;
  query: { data: List<Row> | undefined; error: Error | null };
  columns: Column<Row>[];
  rowKey: (row: Row) => string;
  empty?: Message | ReactElement;
  addressOf?: (row: Row) => string;
  /** The command that lists all rows. */
  command?: string;
}

/** A panel with a list of the API as a table. */
export function ListPanel<Row>({ title, actions, note, query, command, ...table }: Props<Row>) {
  return (
    <Panel title={title} actions={actions}>
      <Loaded query={query}>
        {(list) => (
          <>
            {note && <Box p="sm">{note}</Box>}
            <DataTable rows={list.items} {...table} />
            <Truncation list={list} command={command} />
          </>
        )}
      </Loaded>
    </Panel>
  );
}

/** Says so when a list goes on beyond what was loaded, and how to get the rest. */
export function Truncation({ list: { items, next, total = 0 }, command }: { list: List<unknown>; command?: string }) {
  const counts = { n: formatCount(items.length), total: formatCount(total) };
  return (
    (next || total > items.length) && (
      <Box p="sm">
        <Hint>
          {t(
            total > items.length ? 'Only the first {n} of {total} are shown.' : 'Only the first {n} are shown.',
            counts,
          )}{' '}
          {command
            ? t('For the rest, run: {command}', { command: `rollcall ${command}` })
            : t('The command line and the API list the rest.')}
        </Hint>
      </Box>
    )
  );
}
