import { useElementSize, useMergedRef } from '@mantine/hooks';
import { AppWindow, Boxes, Ellipsis } from 'lucide-react';
import { useEffect, useMemo, useRef, useState } from 'react';
import { Link } from 'wouter';
import type { Schemas } from '../../api/client';
import { applicationLink, serviceTabLink } from '../../app/location';
import { t, term } from '../../i18n';
import { formatCount, revealControls } from '../../i18n/format';
import { problemTone } from '../../ui/problems';
import { toneIcons } from '../../ui/status';
import { UserText } from '../../ui/text';
import { SourceOf } from './borrowed';
import { listIds } from './Dependencies';
import { place } from './layout';

type Graph = Schemas['Graph'];
type Node = Schemas['GraphNode'];

export function GraphPicture({ graph }: { graph: Graph }) {
  const { nodes, edges } = graph;
  const { width, height, boxes, curves } = useMemo(() => place({ nodes, edges }), [nodes, edges]);
  const [pointed, setPointed] = useState<string>();
  const { ref: measure, width: room } = useElementSize<HTMLDivElement>();
  const scroller = useRef<HTMLDivElement>(null);
  const ref = useMergedRef(scroller, measure);
  // A narrow screen starts at the chosen service.
  useEffect(() => {
    const { current: frame } = scroller;
    const chosen = frame?.querySelector<HTMLElement>('[aria-current]');
    if (frame && chosen)
      frame.scrollLeft += chosen.getBoundingClientRect().right + 16 - frame.getBoundingClientRect().right;
  }, [room]);
  const problems = new Map(nodes.map(({ id, problem }) => [id, problem]));
  return (
    <div className="graph" ref={ref} role="group" aria-label={t('Dependency graph')} tabIndex={0}>
      <div style={{ width, height }}>
        <svg width={width} height={height} aria-hidden>
          <marker id="arrow" markerUnits="userSpaceOnUse" markerWidth="7" markerHeight="8" refY="4">
            <path d="M0,0 L7,4 L0,8z" />
          </marker>
          {curves.map(({ from, to, path }) => (
            <path
              key={`${from} ${to}`}
              d={path}
              markerEnd="url(#arrow)"
              data-tone={problems.get(to) && problemTone(problems.get(to)!)}
              data-pointed={from === pointed || to === pointed || undefined}
            />
          ))}
        </svg>
        {boxes.map(({ node, style }) => (
          <div
            key={node.id}
            className="box"
            style={style}
            data-kind={node.kind}
            data-tone={node.problem && problemTone(node.problem)}
            aria-current={node.depth === 0 || undefined}
            onPointerEnter={() => setPointed(node.id)}
            onPointerLeave={() => setPointed(undefined)}
            onFocus={() => setPointed(node.id)}
            onBlur={() => setPointed(undefined)}
          >
            <Box node={node} namespace={graph.namespace} />
          </div>
        ))}
      </div>
    </div>
  );
}

const icons = { service: Boxes, application: AppWindow, more: Ellipsis };

/** Dubbo's names differ after their package, which a box has no room for. */
const shorten = (name: string) => name.replace(/^providers:(?:[^:.]+\.)+/, '').replace(/:+$/, '');

function Box({ node, namespace }: { node: Node; namespace: string }) {
  const { kind, name = '', service, problem, depth } = node;
  const n = formatCount(node.count);
  const Icon = problem ? toneIcons[problemTone(problem)] : icons[kind];
  const figures = {
    service: t('{n} available', { n }),
    application: t('Clients: {n}', { n }),
    more: t('listed below'),
  };
  const content = (
    <>
      <Icon size={16} />
      <b>{kind === 'more' ? t('and {n} more', { n }) : <UserText text={shorten(name)} />}</b>
      <small>
        {[problem && term(problem), figures[kind]].filter(Boolean).join(' · ')}
        {service && <SourceOf key={serviceTabLink(service)} name={service} />}
      </small>
    </>
  );
  if (kind === 'more') return <a href={`#${depth < 0 ? listIds.dependencies : listIds.dependents}`}>{content}</a>;
  return (
    <Link
      href={service ? serviceTabLink(service, 'dependencies') : applicationLink({ namespace, name })}
      title={revealControls(name)}
    >
      {content}
    </Link>
  );
}
