import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useVirtualizer } from '@tanstack/react-virtual';
import { memo } from 'react';
import { useEffect, useRef, useState } from 'react';
import { api, bodyOf, withQuery, type Schemas } from '../../api/client';
import { requestDeadline, useOutcome, type QueryOf } from '../../api/queries';
import { t } from '../../i18n';
import { formatCount, revealControls } from '../../i18n/format';
import { Empty } from '../../ui/layout';
import { HealthStatus, ServiceAnchor } from '../../ui/registry';
import { Loaded } from '../../ui/status';
import { Hint, UserText } from '../../ui/text';
import './services.css';

type Filter = QueryOf<'/services'>;

const rowHeight = 46;

/** The table loads this many rows before the visible ones, and twice as many from there on. */
const step = 40;

function useRowsAround(first: number, filter: Filter) {
  const offset = Math.max(0, Math.floor(first / step) - 1) * step;
  const query = { ...filter, offset, limit: 3 * step };
  const load = () => bodyOf(api.GET('/services', { ...withQuery(query), signal: requestDeadline() }));
  return useOutcome(
    useQuery({
      queryKey: ['/services', query],
      queryFn: async () => ({ ...(await load()), offset }),
      placeholderData: keepPreviousData,
    }),
  );
}

/** Renders and loads only the rows around the viewport, so its cost does not grow with the registry. */
export function ServiceTable({ filter }: { filter: Filter }) {
  const scroller = useRef<HTMLDivElement>(null);
  const [first, setFirst] = useState(0);
  const loaded = useRowsAround(first, filter);
  const { items = [], total = 0, offset = 0 } = loaded.data ?? {};
  const rows = useVirtualizer({
    count: total,
    overscan: 8,
    estimateSize: () => rowHeight,
    getScrollElement: () => scroller.current,
    onChange: ({ range }) => setFirst(range?.startIndex ?? 0),
  });
  useEffect(() => void scroller.current?.scrollTo(0, 0), [filter.namespace, filter.q, filter.health]);
  return (
    <>
      <div
        ref={scroller}
        className="panel services"
        role="table"
        aria-label={t('Services')}
        aria-rowcount={total + 1}
        tabIndex={0}
      >
        <HeaderRow />
        <div role="rowgroup" style={{ height: rows.getTotalSize() }}>
          {rows.getVirtualItems().map(({ index }) => (
            <ServiceRow key={index} index={index} service={items[index - offset]} />
          ))}
        </div>
      </div>
      <Loaded query={loaded}>
        {() =>
          total > 0 ? <Hint>{t('Total: {n}', { n: formatCount(total) })}</Hint> : <Empty>{t('Nothing matches.')}</Empty>
        }
      </Loaded>
    </>
  );
}

function HeaderRow() {
  const titles = [t('Service'), t('Group'), t('Clusters'), t('Healthy'), t('Status')];
  return (
    <div role="row" aria-rowindex={1}>
      {titles.map((title) => (
        <div key={title} role="columnheader">
          {title}
        </div>
      ))}
    </div>
  );
}

const ServiceRow = memo(
  ({ index, service }: { index: number; service?: Schemas['Service'] }) =>
    service && (
      <div role="row" aria-rowindex={index + 2} style={{ top: index * rowHeight, height: rowHeight }}>
        <div role="cell" title={revealControls(service.service)}>
          <ServiceAnchor of={service} />
        </div>
        <div role="cell">
          <UserText text={service.group} />
        </div>
        <div role="cell">
          <UserText text={service.clusters.map(({ name }) => name).join(', ')} />
        </div>
        <div role="cell">{`${service.healthy} / ${service.instances}`}</div>
        <div role="cell">
          <HealthStatus {...service} />
        </div>
      </div>
    ),
);
