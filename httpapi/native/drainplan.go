package native

import (
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
)

// ownValue in a plan's parameter ends the override of that field.
const ownValue = "own"

type planQuery struct {
	Scope
	Cluster  string   `query:"cluster"`
	IP       string   `query:"ip" required:"true" example:"10.0.0.1" doc:"An IP, or IP:PORT."`
	Port     uint16   `query:"port" maximum:"65535"`
	Enabled  string   `query:"enabled" enum:"false,true,own" doc:"own plans the end of a drain. Without this and weight, the plan is that of a drain."`
	Weight   string   `query:"weight" example:"0.1" doc:"A new weight, or own for the client's."`
	Metadata []string `query:"metadata,explode" maxItems:"256" doc:"All the override's metadata as KEY=VALUE, or own for none."`
	Host     bool     `query:"host" doc:"With enabled=own, separate drains stay."`
	Edit     bool     `query:"edit" doc:"Also undo the updates through the Nacos API."`
}

func (h drains) plan(c *rest.Call, q *planQuery) (apiv1.DrainPlan, error) {
	weight, err := q.weight()
	if err != nil {
		return apiv1.DrainPlan{}, err
	}
	filter := InstanceFilter{Scope: q.Scope, AddressFilter: AddressFilter{q.Cluster, q.IP, q.Port}}
	var changes []planner.Change
	for p := range h.instancesIn(c, &filter) {
		changes = append(changes, planner.Override{Key: p.In(p.service), Values: q.overrideOf(p.Instance, weight), EndsEdit: q.Edit})
	}
	f, err := h.forecast(c, changes)
	if err != nil {
		return apiv1.DrainPlan{}, err
	}
	selects := func(_ registry.ServiceKey, in *registry.Instance) bool { return filter.matches(in) }
	return planReport{API: h.API, call: c, Forecast: f, detail: true, room: maxShares, selects: selects}.build()
}

// weight is nil unless the query has a number.
func (q *planQuery) weight() (*float64, error) {
	if q.Weight == "" || q.Weight == ownValue {
		return nil, nil
	}
	w, err := strconv.ParseFloat(q.Weight, 64)
	if err != nil || registry.ValidateWeight(w) != nil {
		return nil, registry.Invalid("weight", q.Weight, "must be a number from 0 to 10000, or "+ownValue)
	}
	return &w, nil
}

func (q *planQuery) metadata() registry.Metadata {
	var pairs []registry.Pair
	for _, text := range q.Metadata {
		if key, value, isPair := strings.Cut(text, "="); isPair {
			pairs = append(pairs, registry.Pair{Key: key, Value: value})
		}
	}
	return registry.NewMetadata(pairs)
}

// overrideOf is the override that the change leaves a selected instance with.
func (q *planQuery) overrideOf(in *registry.Instance, weight *float64) *registry.Override {
	o := valueOr(in.Override(), registry.Override{})
	if q.Weight != "" {
		o.Weight = weight
	}
	if len(q.Metadata) > 0 {
		o.Metadata = q.metadata()
	}
	switch {
	case q.Enabled == ownValue && q.Host && (o.DrainedSeparately() || !o.Drained()), q.Enabled == "" && q.Weight != "":
	case q.Enabled == ownValue:
		o.Enabled = nil
	default:
		o.Enabled = new(q.Enabled == "true")
	}
	return &o
}
