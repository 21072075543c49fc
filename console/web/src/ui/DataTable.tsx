import { Box, Button, Group, Table } from '@mantine/core';
import { useState, type ReactNode } from 'react';
import { t, type Message } from '../i18n';
import { sortByAddress } from './addresses';
import { Empty } from './layout';
import { Hint } from './text';

export interface Column<Row> {
  title: Message;
  cell: (row: Row) => ReactNode;
  width?: number;
  hidden?: boolean;
}

interface Props<Row> {
  rows: Row[];
  columns: Column<Row>[];
  rowKey: (row: Row) => string;
  empty?: Message;
  /** Sorts the rows by this ip:port. */
  addressOf?: (row: Row) => string;
}

export const pageSize = 25;

/** A table in pages, which turns into cards on a phone. */
export function DataTable<Row>({ rows, columns, rowKey, addressOf, empty = 'Nothing here yet.' }: Props<Row>) {
  const [wanted, setPage] = useState(0);
  if (rows.length === 0) return <Empty>{t(empty)}</Empty>;
  const pages = Math.ceil(rows.length / pageSize);
  const page = Math.min(wanted, pages - 1);
  const shown = columns.filter((column) => !column.hidden);
  return (
    <Box style={{ overflowX: 'auto' }}>
      <Table className="data-table" horizontalSpacing="xs" verticalSpacing={5}>
        <Table.Thead>
          <Table.Tr>
            {shown.map(({ title, width }) => (
              <Table.Th key={title} w={width}>
                {t(title)}
              </Table.Th>
            ))}
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {(addressOf ? sortByAddress(rows, addressOf) : rows)
            .slice(page * pageSize, (page + 1) * pageSize)
            .map((row) => (
              <Table.Tr key={rowKey(row)}>
                {shown.map(({ title, cell }) => (
                  <Table.Td key={title} data-title={t(title)}>
                    {cell(row)}
                  </Table.Td>
                ))}
              </Table.Tr>
            ))}
        </Table.Tbody>
      </Table>
      {pages > 1 && <Pager page={page} pages={pages} onChange={setPage} />}
    </Box>
  );
}

export function Pager({ page, pages, onChange }: { page: number; pages: number; onChange: (page: number) => void }) {
  return (
    <Group justify="end" p="sm" gap="xs">
      <Hint>{`${page + 1} / ${pages}`}</Hint>
      <Button variant="default" size="xs" disabled={page === 0} onClick={() => onChange(page - 1)}>
        {t('Previous')}
      </Button>
      <Button variant="default" size="xs" disabled={page === pages - 1} onClick={() => onChange(page + 1)}>
        {t('Next')}
      </Button>
    </Group>
  );
}
