import { useDebouncedValue } from '@mantine/hooks';
import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useVirtualizer } from '@tanstack/react-virtual';
import { memo, useEffect, useRef, useState, type ReactNode } from 'react';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { pace, requestDeadline, slowPollMs, useOutcome, type QueryOf } from '../../api/queries';
import { useMayUseServices } from '../../api/session';
import { ServicesElsewhere } from '../../app/FoundElsewhere';
import { serviceLink } from '../../app/location';
import { t } from '../../i18n';
import { formatCount, revealControls } from '../../i18n/format';
import { SortButton } from '../../ui/DataTable';
import { Empty } from '../../ui/layout';
import { NoRows } from '../../ui/NoRows';
import { usePlace } from '../../ui/place';
import { Loaded } from '../../ui/status';
import { Suggestion } from '../../ui/Suggestion';
import { Hint } from '../../ui/text';
import { serviceColumns, type Row, type ServiceColumn, type Sort } from './columns';
import './services.css';

type Filter = QueryOf<'/services'> & { sort: Sort };

const rowHeight = 46;

/** The table loads this many rows before the visible ones, and twice as many from there on. */
const step = 40;

function usePage(query: QueryOf<'/services'>, enabled = true) {
  const load = () => bodyOf(api.GET('/services', { ...withQuery(query), signal: requestDeadline() }));
  return useQuery({
    queryKey: ['/services', query],
    queryFn: async () => ({ ...(await load()), offset: query.offset }),
    placeholderData: keepPreviousData,
    enabled,
    ...pace(query.detail ? slowPollMs : undefined),
  });
}

/**
 * The counts follow every change. The detail walks all subscriptions, so it is read seldom, and only once typing and
 * scrolling pause. The order by dependents needs it for every request.
 */
function useRowsAround(first: number, filter: Filter) {
  const offset = Math.max(0, Math.floor(first / step) - 1) * step;
  const query = { ...filter, offset, limit: 3 * step };
  const wanted = JSON.stringify(query);
  const [settled] = useDebouncedValue(wanted, 300);
  const slow = filter.sort === 'dependents';
  const detailed = usePage({ ...query, detail: true }, settled === wanted);
  const live = usePage(query, !slow);
  const details = new Map(detailed.data?.items.map((service) => [serviceLink(service), service.detail]));
  return { loaded: useOutcome(slow ? detailed : live), details };
}

/** A column that has once had something to say stays, so that scrolling does not move the others. */
function useColumns(rows: Row[]) {
  const [shown, setShown] = useState(serviceColumns.filter(({ tells }) => !tells));
  const needed = serviceColumns.filter((column) => shown.includes(column) || rows.some((row) => column.tells?.(row)));
  if (needed.length > shown.length) setShown(needed);
  return shown;
}

interface Props {
  filter: Filter;
  onSort: (sort: Sort) => void;
  /** The most severe first. */
  problems: Schemas['Problem'][];
  /** Stands below the text of an empty list. */
  otherwise: ReactNode;
}

/** Renders and loads only the rows around the viewport, so its cost does not grow with the registry. */
export function ServiceTable({ filter, onSort, problems, otherwise }: Props) {
  const scroller = useRef<HTMLDivElement>(null);
  const [first, setFirst] = usePlace('first service', 0);
  const resumeAt = useRef(first);
  const { loaded, details } = useRowsAround(first, filter);
  const { items = [], total = 0, offset = 0, suggestion } = loaded.data ?? {};
  // A problem of some consumers says nothing about a service that serves.
  const own = problems.filter(
    ({ kind, serving, borrowedFrom }) =>
      kind === 'degraded' ||
      (kind === 'down' && !borrowedFrom) ||
      (kind !== 'behind' && serving === 0 && !borrowedFrom),
  );
  const kinds = new Map(own.toReversed().map((problem) => [serviceLink(problem), problem.kind]));
  const columns = useColumns(items.map((service) => ({ ...service, detail: details.get(serviceLink(service)) })));
  const rows = useVirtualizer({
    count: total,
    overscan: 8,
    estimateSize: () => rowHeight,
    getScrollElement: () => scroller.current,
    onChange: ({ range }) => setFirst(range?.startIndex ?? 0),
  });
  const mayRead = useMayUseServices('r', filter.namespace);
  const hasRows = total > 0;
  useEffect(() => {
    scroller.current?.scrollTo(0, resumeAt.current * rowHeight);
    if (hasRows) resumeAt.current = 0;
  }, [filter.q, filter.health, filter.sort, hasRows]);
  return (
    <>
      <div
        ref={scroller}
        className="panel services"
        style={{ ['--tracks' as string]: columns.map(({ width }) => width).join(' ') }}
        role="table"
        aria-label={t('Services')}
        aria-rowcount={total + 1}
        tabIndex={0}
      >
        <HeaderRow columns={columns} chosen={filter.sort} onSort={onSort} />
        <div role="rowgroup" style={{ height: rows.getTotalSize() }}>
          {rows.getVirtualItems().map(({ index }) => {
            const service = items[index - offset];
            const key = service ? serviceLink(service) : '';
            return (
              service && (
                <ServiceRow
                  key={index}
                  {...{ index, columns, service }}
                  detail={details.get(key)}
                  problem={kinds.get(key)}
                />
              )
            );
          })}
        </div>
      </div>
      <Loaded query={loaded}>
        {() =>
          total > 0 ? (
            <Hint>{t('Total: {n}', { n: formatCount(total) })}</Hint>
          ) : (
            <Empty>
              <NoRows filtered={filter.q || filter.health}>
                {t(
                  mayRead
                    ? 'No services yet. Point a Nacos client at this address and namespace, and its service appears here.'
                    : 'You have no permission to read the services of this namespace. Ask an administrator.',
                )}
              </NoRows>
              {filter.q && (
                <ServicesElsewhere text={filter.q}>
                  <Suggestion name={suggestion} />
                </ServicesElsewhere>
              )}
              {otherwise}
            </Empty>
          )
        }
      </Loaded>
    </>
  );
}

function HeaderRow({ columns, chosen, onSort }: { columns: ServiceColumn[]; chosen: Sort; onSort: Props['onSort'] }) {
  const order = chosen === 'name' ? 'ascending' : 'descending';
  return (
    <div role="row" aria-rowindex={1}>
      {columns.map(({ title, sort }) => (
        <div key={title} role="columnheader" aria-sort={sort === chosen ? order : undefined}>
          {sort ? (
            <SortButton title={title} order={sort === chosen ? order : undefined} onClick={() => onSort(sort)} />
          ) : (
            t(title)
          )}
        </div>
      ))}
    </div>
  );
}

type RowProps = { index: number; columns: ServiceColumn[]; service: Row } & Pick<Row, 'detail' | 'problem'>;

const ServiceRow = memo(({ index, columns, service, detail, problem }: RowProps) => {
  const row = { ...service, detail, problem };
  return (
    <div role="row" aria-rowindex={index + 2} style={{ top: index * rowHeight, height: rowHeight }}>
      {columns.map(({ title, cell, text, brief }) => (
        <div key={title} role="cell" title={text && revealControls(text(row))} data-title={t(title)} data-brief={brief}>
          {cell(row)}
        </div>
      ))}
    </div>
  );
});
