import { Box } from '@mantine/core';
import type { ReactNode } from 'react';
import { t, type Message } from '../i18n';
import { DataTable, type Column } from './DataTable';
import { Panel } from './layout';
import { Loaded } from './status';
import { Hint } from './text';

interface List<Row> {
  items: Row[];
  next?: string;
}

interface Props<Row> {
  title: string;
  actions?: ReactNode;
  /** Stands above the rows. */
  note?: ReactNode;
  query: { data: List<Row> | undefined; error: Error | null };
  columns: Column<Row>[];
  rowKey: (row: Row) => string;
  empty?: Message;
  addressOf?: (row: Row) => string;
}

/** A panel with a list of the API as a table. */
export function ListPanel<Row>({ title, actions, note, query, ...table }: Props<Row>) {
  return (
    <Panel title={title} actions={actions}>
      <Loaded query={query}>
        {(list) => (
          <>
            {note && <Box p="sm">{note}</Box>}
            <DataTable rows={list.items} {...table} />
            <Truncation list={list} />
          </>
        )}
      </Loaded>
    </Panel>
  );
}

/** Says so when a list goes on beyond what was loaded. */
export function Truncation({ list }: { list: List<unknown> }) {
  return (
    list.next && (
      <Box p="sm">
        <Hint>{t('Only the first {n} are shown.', { n: list.items.length })}</Hint>
      </Box>
    )
  );
}
