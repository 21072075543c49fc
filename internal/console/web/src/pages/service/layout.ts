// Places the boxes of a dependency graph. It is a script of its own, with the layout library.
import { graphlib, layout, type EdgeLabel, type GraphLabel, type NodeLabel, type Point } from '@dagrejs/dagre';
import type { Schemas } from '../../api/client';

export const box = { width: 176, height: 46 };

/** Consumers stand left of what they subscribe to. The positions are those of the boxes' top left corners. */
export function place({ nodes, edges }: Pick<Schemas['Graph'], 'nodes' | 'edges'>) {
  const graph = new graphlib.Graph<GraphLabel, NodeLabel & Point, EdgeLabel>();
  graph.setGraph({ rankdir: 'LR', nodesep: 8, edgesep: 0, ranksep: 48, marginx: 16, marginy: 16 });
  for (const { id } of nodes) graph.setNode(id, { ...box, x: 0, y: 0 });
  for (const { from, to } of edges) graph.setEdge(from, to, {});
  layout(graph);
  const { width = 0, height = 0 } = graph.graph();
  // The library puts the first of equals at the bottom, and the server lists the most important first.
  for (const { id } of nodes) graph.node(id).y = height - graph.node(id).y;
  const corner = (id: string) => ({ left: graph.node(id).x - box.width / 2, top: graph.node(id).y - box.height / 2 });
  const curve = ({ from, to }: Schemas['GraphEdge']) => {
    const [start, end] = [graph.node(from), graph.node(to)];
    const [x1, x2] = [start.x + box.width / 2, end.x - box.width / 2 - 7]; // the arrow's head fills the rest
    return `M${x1},${start.y} C${(x1 + x2) / 2},${start.y} ${(x1 + x2) / 2},${end.y} ${x2},${end.y}`;
  };
  return {
    width,
    height,
    boxes: nodes.map((node) => ({ node, style: { ...box, ...corner(node.id) } })),
    curves: edges.map((edge) => ({ ...edge, path: curve(edge) })),
  };
}
