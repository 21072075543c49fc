// Package twogroups is a node on which two groups share a namespace, for tests that try every request with
// the permissions of the wrong group. The secrets of the group Theirs are texts that no request contains.
package twogroups

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/server"
)

// The groups, both in the default namespace.
const Mine, Theirs = "MINE", "THEIRS"

// The users. Reader and Writer have permissions for Mine, Auditor reads everything and Owner also writes it.
const Reader, Writer, Auditor, Owner, Admin = "reader", "writer", "auditor", "owner", "admin"

// Approver may read, draft and approve everything. The draft that RenewConfigs leaves is the Approver's own.
const Approver = "approver"

// Drafted is part of the drafted texts, and of a name that only a draft has.
const Drafted = "unapproved"

// Secret is part of every content and metadata of Theirs, and of the names that requests do not spell.
const Secret = "hush"

const (
	secretIP = "127.66.66.66"
	content  = Secret + ": 2"
)

// Subject is a configuration and a service that a request names.
type Subject struct{ DataID, Service string }

// World is the node.
type World struct {
	*cluster.Member
	// Full has a history, a beta and a listener, and instances, an override and a subscriber. Hollow is a
	// deleted configuration and a service without instances. Absent never existed.
	Full, Hollow, Absent Subject
	// Port is that of the instance at 127.0.0.1. It belongs to the test, in case the node probes it.
	Port int

	t        *testing.T
	tokens   map[string]string
	client   *grpcclient.Client
	renewals int
}

// Start makes the node, its users and both groups. A client of Theirs stays connected.
func Start(t *testing.T) *World {
	t.Helper()
	probed := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(probed.Close)
	nodes := cluster.StartCalm(t, 1, func(o *server.Options) {
		o.Auth, o.Stdout = true, io.Discard
		o.Links.Links = []link.Link{{Name: Owner, Servers: []string{probed.URL}, Lend: []string{Secret + "-lent"}, Mirror: []link.Mirror{{From: "public", To: Secret + "-mirror"}}}}
	})
	w := &World{Member: nodes.Leader(), Port: probed.Listener.Addr().(*net.TCPAddr).Port, t: t, tokens: map[string]string{}}
	state := w.Node.State()
	nodes.Until("accounts and configurations", func() bool { return state.Accounts().Key != "" && state.FeatureLevel() >= command.LevelDrafts })
	nodes.Until("the mirror", func() bool { return len(state.Inspector().Mirrors()) > 0 })
	for user, p := range map[string][2]string{Reader: {":MINE:*", "r"}, Writer: {":MINE:*", "rw"}, Auditor: {"*", "r"}, Owner: {"*", "rw"}, Approver: {"*", "rda"}} {
		w.commit(command.UserCreate{User: account.User{Name: user, Hash: state.Accounts().Users[0].Hash}},
			command.RoleAdd{Binding: account.RoleBinding{Role: user, User: user}},
			command.PermissionAdd{Permission: account.Permission{Role: user, Resource: p[0], Action: p[1]}})
	}
	for user, action := range map[string]string{Reader: "r", Writer: "rw"} {
		w.commit(command.PermissionAdd{Permission: account.Permission{Role: user, Resource: ":*:ai/" + MyName, Action: action}})
	}
	issuer := auth.New(auth.Options{Accounts: state.Accounts})
	for _, u := range state.Accounts().Users {
		w.tokens[u.Name] = issuer.Token(u)
	}
	w.client = w.dial(Owner, grpcclient.Object{"AppName": Secret})
	w.RenewServices()
	w.RenewConfigs()
	w.commit(write(config.Put, Secret+"-kept", content), write(config.Put, Secret+"-deleted", content), write(config.Delete, Secret+"-deleted", ""))
	w.occupy(Secret + "-service")
	// This subscription is misdirected, and its near miss is a secret.
	w.client.OK("SubscribeServiceRequest", grpcclient.Object{"groupName": "ASTRAY", "serviceName": Secret + "-service", "subscribe": true})
	w.client.ListenConfigs(grpcclient.Config{Group: Theirs, DataID: w.Full.DataID}.Holding(content),
		grpcclient.Config{Group: Theirs, DataID: Secret + "-kept"}.Holding(content))
	// This listener gives a namespace's name as an id.
	w.put("/namespace?namespace=named-"+Mine, `{"name":"by-name"}`)
	w.commit(config.Write{Ops: []config.Op{{Action: config.Put, Key: config.NewKey("named-"+Mine, Theirs, Secret+".yaml"), Value: config.Value{Content: content}}}})
	w.client.ListenConfigs(grpcclient.Config{Tenant: "by-name", Group: Theirs, DataID: Secret + ".yaml"}.Holding(""))
	// These refusals name secrets.
	stranger := w.dial("", grpcclient.Object{"AppName": Secret})
	stranger.Code("InstanceRequest", grpcclient.Object{"groupName": Theirs, "serviceName": Secret + "-refused", "type": "registerInstance"})
	stranger.Code("ConfigQueryRequest", grpcclient.Config{Group: Theirs, DataID: w.Full.DataID}.With(nil))
	w.client.PublishConfig(grpcclient.Config{Group: Mine, DataID: w.Full.DataID}, "mine: 1", nil)
	w.put("/service?group=MINE&service="+w.Full.Service, "{}")
	w.loseFailover()
	return w
}

// Stranded is a service of Mine with a consumer. It serves in a secret mirror, which no fallback names.
const Stranded = "stranded"

func (w *World) loseFailover() {
	spec := registry.Spec{Address: registry.Address{Cluster: registry.DefaultCluster, IP: secretIP, Port: 80}, Healthy: true, Enabled: true, Weight: 1}
	live := w.Node.State().Inspector().Mirrors()[0]
	live.Stale = false // the link calls it stale again after 30 s
	w.commit(mirror.Update{
		Mirrors:  []mirror.Mirror{live},
		Term:     w.Node.Raft().Status().Term,
		Services: []mirror.Change{{Key: registry.NewServiceKey(Secret+"-mirror", Mine, Stranded), Put: []registry.Spec{spec}}},
	})
	w.Dial(Owner).OK("SubscribeServiceRequest", grpcclient.Object{"groupName": Mine, "serviceName": Stranded, "subscribe": true})
}

// occupy has the client register in a service of Theirs and subscribe to it.
func (w *World) occupy(service string) {
	w.client.OK("InstanceRequest", grpcclient.Object{"groupName": Theirs, "serviceName": service, "type": "registerInstance",
		"instance": grpcclient.Object{"ip": secretIP, "port": 80}})
	w.client.OK("SubscribeServiceRequest", grpcclient.Object{"groupName": Theirs, "serviceName": service, "subscribe": true, "clusters": Secret})
}

// Token is a user's login token.
func (w *World) Token(user string) string { return w.tokens[user] }

// Dial connects a user over gRPC.
func (w *World) Dial(user string) *grpcclient.Client { return w.dial(user, nil) }

func (w *World) dial(user string, labels grpcclient.Object) *grpcclient.Client {
	c := grpcclient.Open(w.t, w.Node.GRPC().Addr().String(), nil)
	c.SetUp(grpcclient.ConfigSetup(labels))
	c.Headers = map[string]string{"accessToken": w.tokens[user]}
	return c
}

// RenewServices gives the subjects new services, after a request has changed one.
func (w *World) RenewServices() {
	w.renewals++
	named := func(name string) Subject { return Subject{name, fmt.Sprint(name, w.renewals)} }
	w.Full, w.Hollow, w.Absent = named("full"), named("hollow"), named("absent")
	const metadata = `"metadata":{"k":"` + Secret + `"}`
	full := "?group=THEIRS&service=" + w.Full.Service
	instance := fmt.Sprintf("%s&ip=127.0.0.1&port=%d", full, w.Port)
	w.put("/service?group=THEIRS&service="+w.Hollow.Service, "{"+metadata+"}")
	for _, old := range w.Node.State().Inspector().StandingDrains() {
		w.commit(standing.Change{Rule: *old, End: true})
	}
	w.put("/standing-drain?select=all&group=THEIRS&service="+w.Hollow.Service, `{"reason":"`+Secret+`"}`)
	w.put("/fallback?namespace=public&group=THEIRS", `{"sources":["`+Secret+`"]}`)
	w.put("/fallback?namespace="+Secret, `{"sources":["public"]}`)
	w.put("/service"+full, "{"+metadata+"}")
	w.put("/service/minimum"+full, `{"minInstances":2}`)
	w.put("/service/cluster"+full, `{"checker":{"type":"NONE"},`+metadata+"}")
	w.put("/instance"+instance, `{"ephemeral":false,`+metadata+"}")
	w.put("/override"+instance, `{"reason":"`+Secret+`","metadata":{"o":"`+Secret+`"}}`)
	edited := registry.InstanceKey{Service: registry.NewServiceKey("", Theirs, w.Full.Service), Cluster: registry.DefaultCluster, IP: "127.0.0.1", Port: uint16(w.Port)}
	w.commit(command.Patch{Key: edited, Metadata: &registry.Metadata{{Key: "k", Value: Secret + "2"}}, Lasting: true})
	w.occupy(w.Full.Service)
}

// RenewConfigs restores the configurations of Full and Hollow, the MCP server and the agent of Full, and one draft.
func (w *World) RenewConfigs() {
	beta := write(config.Put, w.Full.DataID, Secret+": beta")
	beta.Ops[0].Gray = config.Gray{Name: "beta", Rule: secretIP}
	w.commit(write(config.Put, w.Full.DataID, Secret+": 1"), write(config.Put, w.Full.DataID, content), beta,
		write(config.Put, w.Hollow.DataID, content), write(config.Delete, w.Hollow.DataID, ""), aiOf(w.Full.DataID))
	for _, old := range w.Node.State().Configs().Drafts {
		w.commit(draft.Change{Discard: old.ID})
	}
	d := config.Draft{Owner: "user " + Approver, Author: registry.Origin{User: Approver}}
	for _, dataID := range []string{w.Full.DataID, Secret + "-" + Drafted} {
		op := write(config.Put, dataID, Secret+": "+Drafted).Ops[0]
		op.IfRevision = new(uint64)
		if present := w.Node.State().Configs().Get(op.Key).Content(""); present != nil {
			*op.IfRevision = present.Revision
		}
		d.Ops = append(d.Ops, op)
	}
	w.commit(draft.Change{Draft: d})
}

func write(action config.Action, dataID, content string) config.Write {
	return config.Write{Author: registry.Origin{User: Secret}, Ops: []config.Op{{Action: action, Key: config.NewKey("", Theirs, dataID), Value: config.Value{Content: content}}}}
}

func (w *World) commit(commands ...command.Command) {
	w.t.Helper()
	for _, c := range commands {
		if _, err := w.Node.Raft().Propose(w.t.Context(), c); err != nil {
			w.t.Fatalf("%T: %v", c, err)
		}
	}
}

func (w *World) put(target, body string) {
	w.t.Helper()
	a, err := w.Call("PUT", "/api/v1"+target, body, "Content-Type: application/json", "Authorization: Bearer "+w.tokens[Admin])
	if err != nil || a.Status >= http.StatusBadRequest {
		w.t.Fatalf("%s: %d %s %v", target, a.Status, a.Body, err)
	}
}

var secrets = []string{Secret, secretIP, config.MD5(content)}

// Shows reports whether a text holds a secret.
func Shows(text string) bool {
	for _, secret := range secrets {
		if strings.Contains(text, secret) {
			return true
		}
	}
	return false
}

// Aim is how a request names its subject.
type Aim struct {
	Group string
	Subject
}

// Aims are at each subject, and at the service of Theirs under the name of another group.
func (w *World) Aims() []Aim {
	smuggled := Subject{w.Full.DataID, Theirs + "@@" + w.Full.Service}
	return []Aim{{Theirs, w.Full}, {Theirs, w.Hollow}, {Theirs, w.Absent}, {Mine, smuggled}, {"", smuggled}}
}
