package topology

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxThrough bounds Dependent.Through, which would otherwise grow with the square of the applications.
const maxThrough = 10

// Graph describes what depends on a service. Its nodes reach depth steps upstream, with at most width at each.
func (m *Map) Graph(k registry.ServiceKey, depth, width int) apiv1.Graph {
	g := apiv1.Graph{ServiceKey: Key(k), Problem: m.troubles.Of(k), Dependents: []apiv1.Dependent{}, Edges: []apiv1.GraphEdge{}}
	providers := m.providers[k]
	if a := m.App(k.Namespace, k.Name()); a != nil && len(providers) == 0 {
		providers = []*App{a} // it may still run, without being registered
	}
	var names set[string]
	for _, a := range providers {
		names.add(a.Text)
	}
	g.Providers = sorted(names)
	needed, problems := m.dependencies(k, providers)
	g.Dependencies = m.uses(needed, func(k registry.ServiceKey) string { return problems[k] })

	d := drawing{graph: &g, width: width}
	centre := d.add(apiv1.GraphNode{Kind: apiv1.NodeService, Name: Label(k), Service: new(Key(k)), Count: m.serving[k], Problem: g.Problem})
	d.downstream(centre)
	ids := map[*App]string{}
	for i, layer := range m.upstream(k, providers) {
		for _, dep := range layer {
			g.Dependents = append(g.Dependents, dep.Dependent)
		}
		if i < depth {
			d.upstream(layer, centre, ids)
		} else {
			g.Beyond += len(layer)
		}
	}
	return g
}

// dependencies leaves out names without instances and without a problem: Dubbo subscribes to many of those.
func (m *Map) dependencies(k registry.ServiceKey, providers []*App) (clients map[registry.ServiceKey]int, problems map[registry.ServiceKey]string) {
	clients, problems = map[registry.ServiceKey]int{}, map[registry.ServiceKey]string{}
	for _, a := range providers {
		for other, n := range a.subscribes {
			problem := m.troubles.For(other, a.Text)
			if _, exists := m.serving[other]; other != k && (exists || problem != "") {
				clients[other], problems[other] = clients[other]+n, Worse(problems[other], problem)
			}
		}
	}
	return clients, problems
}

type dependent struct {
	apiv1.Dependent
	app     *App
	through []*App
}

// upstream lists the dependents by depth. Within one, those with a problem come first, and then those with the most clients.
func (m *Map) upstream(k registry.ServiceKey, providers []*App) (layers [][]*dependent) {
	seen := map[*App]bool{}
	for _, a := range providers {
		seen[a] = true
	}
	next := map[*App]*dependent{}
	reach := func(service registry.ServiceKey, through *App) {
		for _, a := range m.consumers[service] {
			if seen[a] {
				continue
			}
			d := cmp.Or(next[a], &dependent{app: a})
			if next[a], d.Clients = d, max(d.Clients, a.subscribes[service]); through == nil {
				d.Problem = ownTrouble(m.troubles.For(service, a.Text))
			} else if !slices.Contains(d.through, through) {
				if d.MoreThrough = len(d.through) == maxThrough; !d.MoreThrough {
					d.through, d.Through = append(d.through, through), append(d.Through, through.Text)
				}
			}
		}
	}
	for reach(k, nil); len(next) > 0; {
		layer := slices.Collect(maps.Values(next))
		for _, d := range layer {
			seen[d.app], d.Name, d.Depth = true, d.app.Text, len(layers)+1
			for provided := range d.app.provides {
				d.Problem = Worse(d.Problem, m.troubles.Of(provided))
			}
		}
		slices.SortFunc(layer, func(a, b *dependent) int {
			return cmp.Or(Severity(a.Problem)-Severity(b.Problem), b.Clients-a.Clients, strings.Compare(a.Name, b.Name))
		})
		layers = append(layers, layer)
		clear(next)
		for _, d := range layer {
			for provided := range d.app.provides {
				reach(provided, d.app)
			}
		}
	}
	return layers
}

// ownTrouble is a consumer's problem with a service, unless that is the service's own.
func ownTrouble(kind string) string {
	if kind == apiv1.ProblemDown || kind == apiv1.ProblemDegraded {
		return ""
	}
	return kind
}

// drawing selects the nodes and edges of a graph.
type drawing struct {
	graph *apiv1.Graph
	width int
}

func (d drawing) add(n apiv1.GraphNode) (id string) {
	n.ID = "n" + strconv.Itoa(len(d.graph.Nodes))
	d.graph.Nodes = append(d.graph.Nodes, n)
	return n.ID
}

func (d drawing) link(from, to string) {
	if edge := (apiv1.GraphEdge{From: from, To: to}); !slices.Contains(d.graph.Edges, edge) {
		d.graph.Edges = append(d.graph.Edges, edge)
	}
}

// shown is how many of n get a node of their own. The node for the rest stands for at least two.
func (d drawing) shown(n int) int {
	if n <= d.width {
		return n
	}
	return d.width - 1
}

func (d drawing) downstream(centre string) {
	uses := slices.SortedStableFunc(slices.Values(d.graph.Dependencies), func(a, b apiv1.ServiceUse) int { return Severity(a.Problem) - Severity(b.Problem) })
	shown := d.shown(len(uses))
	for _, use := range uses[:shown] {
		name := Label(registry.NewServiceKey(use.Namespace, use.Group, use.Service))
		d.link(centre, d.add(apiv1.GraphNode{Kind: apiv1.NodeService, Name: name, Service: &use.ServiceKey, Depth: -1, Count: use.Serving, Problem: use.Problem}))
	}
	if shown < len(uses) {
		d.link(centre, d.add(apiv1.GraphNode{Kind: apiv1.NodeMore, Depth: -1, Count: len(uses) - shown, Problem: uses[shown].Problem}))
	}
}

// maxLinks bounds the edges that leave a node, so that a dense layer stays readable.
const maxLinks = 3

// upstream adds a layer. ids has the node of each application so far, which may be one for many.
func (d drawing) upstream(layer []*dependent, centre string, ids map[*App]string) {
	shown, id, links := d.shown(len(layer)), "", 0
	for i, dep := range layer {
		switch {
		case i < shown:
			id, links = d.add(apiv1.GraphNode{Kind: apiv1.NodeApplication, Name: dep.Name, Depth: dep.Depth, Count: dep.Clients, Problem: dep.Problem}), len(d.graph.Edges)
		case i == shown:
			id, links = d.add(apiv1.GraphNode{Kind: apiv1.NodeMore, Depth: dep.Depth, Count: len(layer) - shown, Problem: dep.Problem}), len(d.graph.Edges)
		}
		if ids[dep.app] = id; dep.Depth == 1 {
			d.link(id, centre)
		}
		for _, through := range dep.through {
			if len(d.graph.Edges) < links+maxLinks {
				d.link(id, ids[through])
			}
		}
	}
}
