package fsm

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

func depart(service string, port uint16) command.Command {
	return command.Deregister{Key: spec("10.0.0.1", port).In(key(service))}
}

// richOutages is richDrains with outages that have a cause.
func richOutages(t testing.TB) *node {
	n := richDrains(t)
	n.time -= second // so that the marks of richRestore have not expired
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelOutages}, register("left", "10.0.0.1", 1), register("retired", "10.0.0.1", 1)))
	n.time -= second
	n.Apply(n.entry(depart("left", 1), depart("retired", 1)))
	n.time -= second
	n.ok(command.ServiceDelete{Key: key("retired")})
	n.wantOutages("gone, left deregistered, retired deleted")
	return n
}

func (n *node) wantOutages(want string) {
	n.tb.Helper()
	var got []string
	for _, o := range n.state.Outbox.Outages() {
		got = append(got, strings.TrimSpace(o.Service.Name()+" "+o.Cause))
	}
	if text := strings.Join(got, ", "); text != want {
		n.tb.Errorf("outages %q, want %q", text, want)
	}
	if _, d := n.Digest(); d != recount(n.tb, n.FSM) {
		n.tb.Error("the digest is not that of the records")
	}
}

func TestOutages_NeedNoWebhookFromTheirLevelOn(t *testing.T) {
	n := newNode(t)
	n.all(command.FeatureLevel{Level: command.LevelOutages - 1}, register("early", "10.0.0.1", 1), depart("early", 1))
	n.wantOutages("")
	n.all(subscribeAll, register("hooked", "10.0.0.1", 1), depart("hooked", 1), command.FeatureLevel{Level: command.LevelOutages})
	n.all(register("orders", "10.0.0.1", 80), drain(80, 0))
	n.wantOutages("hooked, orders disabled")
	n.ok(outbox.Subscribe{Name: "all"})
	load(t, n.FSM, save(t, n.FSM))
	n.wantOutages("orders disabled")
	n.ok(register("orders", "10.0.0.1", 81))
	n.wantOutages("")
}

func TestOutages_EndByAnOperatorsDeletionAlone(t *testing.T) {
	n := newNode(t)
	n.all(command.FeatureLevel{Level: command.LevelOutages}, register("orders", "10.0.0.1", 80), drain(80, 0))
	n.refused(command.ServiceDelete{Key: key("orders")}, registry.ErrServiceNotEmpty)
	n.ok(depart("orders", 80))
	n.ok(command.ServiceDelete{Key: key("orders"), IfRevision: n.Service(key("orders")).Revision})
	n.wantOutages("orders disabled")
	n.ok(command.ServiceDelete{Key: key("orders")})
	n.wantOutages("orders deleted")
	n.refused(command.ServiceDelete{Key: key("orders")}, registry.ErrServiceNotFound)
	n.all(register("orders", "10.0.0.1", 81), depart("orders", 81))
	n.wantOutages("orders deregistered")
}

func TestOutages_IncludeWhatARestoreRemoves(t *testing.T) {
	n := clusterNamed(t, "own")
	file, db := save(t, n.FSM), database(false, 1)
	n.ok(db)
	n.restoreLive(file)
	n.wantOutages("db restored")
}
