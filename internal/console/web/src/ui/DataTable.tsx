import { Box, Button, Checkbox, Group, Table, UnstyledButton } from '@mantine/core';
import { ArrowDown, ArrowUp, ChevronsUpDown } from 'lucide-react';
import type { ReactElement, ReactNode } from 'react';
import { t, type Message } from '../i18n';
import { sortByAddress } from './addresses';
import { Empty } from './layout';
import { usePlace } from './place';
import { Hint } from './text';

export interface Column<Row> {
  title: Message;
  cell: (row: Row) => ReactNode;
  width?: number;
  hidden?: boolean;
  /** In a brief table on a phone: shown in the second line of a row, perhaps after its title. The first column makes the first line. */
  brief?: boolean | 'titled';
  /** A click on the title sorts by this. */
  sortBy?: (row: Row) => string | number;
}

/** Check boxes before the rows. */
export interface Selection<Row> {
  has: (row: Row) => boolean;
  set: (rows: Row[], selected: boolean) => void;
  labelOf: (row: Row) => string;
}

interface Props<Row> {
  rows: Row[];
  columns: Column<Row>[];
  rowKey: (row: Row) => string;
  empty?: Message | ReactElement;
  /** Sorts the rows by this ip:port. */
  addressOf?: (row: Row) => string;
  selection?: Selection<Row>;
}

export const pageSize = 25;

type Order = 'ascending' | 'descending';

export function SortButton({ title, order, onClick }: { title: Message; order?: Order; onClick: () => void }) {
  const Icon = order ? { ascending: ArrowUp, descending: ArrowDown }[order] : ChevronsUpDown;
  return (
    <UnstyledButton className="sort" data-order={order} onClick={onClick}>
      {t(title)}
      <Icon size={12} />
    </UnstyledButton>
  );
}

const collator = new Intl.Collator('en', { numeric: true });

function sorted<Row>(rows: Row[], sortBy: Column<Row>['sortBy'], order?: Order) {
  if (!sortBy) return rows;
  const sign = order === 'descending' ? -1 : 1;
  return rows.toSorted((a, b) => sign * collator.compare(String(sortBy(a)), String(sortBy(b))));
}

/** A table in pages, which turns into cards on a phone. */
export function DataTable<Row>(props: Props<Row>) {
  const { rows, columns, rowKey, addressOf, selection, empty = 'Nothing here yet.' } = props;
  const titles = columns.map(({ title }) => title).join();
  const [wanted, setPage] = usePlace(`page of ${titles}`, 0);
  const [sort, setSort] = usePlace<{ title: Message; order: Order } | undefined>(`order of ${titles}`, undefined);
  if (rows.length === 0) return <Empty>{typeof empty === 'string' ? t(empty) : empty}</Empty>;
  const pages = Math.ceil(rows.length / pageSize);
  const page = Math.min(wanted, pages - 1);
  const shown = columns.filter((column) => !column.hidden);
  const all = selection && rows.every(selection.has);
  const orderOf = (title: Message) => (sort?.title === title ? sort.order : undefined);
  const turn = (title: Message) => {
    setSort({ title, order: orderOf(title) === 'ascending' ? 'descending' : 'ascending' });
    setPage(0);
  };
  const sortBy = shown.find(({ title }) => title === sort?.title)?.sortBy;
  return (
    <Box style={{ overflowX: 'auto' }}>
      <Table
        className="data-table"
        data-brief={shown.some(({ brief }) => brief) || undefined}
        horizontalSpacing="xs"
        verticalSpacing={5}
      >
        <Table.Thead>
          <Table.Tr>
            {selection && (
              <Table.Th className="select">
                <Checkbox
                  size="xs"
                  aria-label={t('Select all')}
                  checked={all}
                  indeterminate={!all && rows.some(selection.has)}
                  onChange={() => selection.set(rows, !all)}
                />
              </Table.Th>
            )}
            {shown.map(({ title, width, sortBy }) => (
              <Table.Th key={title} w={width} aria-sort={orderOf(title)}>
                {sortBy ? <SortButton title={title} order={orderOf(title)} onClick={() => turn(title)} /> : t(title)}
              </Table.Th>
            ))}
          </Table.Tr>
        </Table.Thead>
        <Table.Tbody>
          {sorted(addressOf ? sortByAddress(rows, addressOf) : rows, sortBy, sort?.order)
            .slice(page * pageSize, (page + 1) * pageSize)
            .map((row) => (
              <Table.Tr key={rowKey(row)}>
                {selection && (
                  <Table.Td className="select">
                    <Checkbox
                      size="xs"
                      aria-label={selection.labelOf(row)}
                      checked={selection.has(row)}
                      onChange={({ target }) => selection.set([row], target.checked)}
                    />
                  </Table.Td>
                )}
                {shown.map(({ title, cell, brief }, i) => (
                  <Table.Td
                    key={title}
                    data-title={t(title)}
                    data-titled={(i > 0 && brief === 'titled') || undefined}
                    data-line={i === 0 ? 1 : brief ? 2 : undefined}
                  >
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
