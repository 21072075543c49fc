package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/bridge"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// user is one way in which something still depends on Nacos.
type user struct {
	// Role is provider, persistent (an instance that rollcall lacks), subscriber, listener or connection.
	Role    string `json:"role"`
	Address string `json:"address"`
	// Uses names a service, a configuration, or the module of a connection.
	Uses   string `json:"uses"`
	App    string `json:"app,omitempty"`
	Agent  string `json:"agent,omitempty"`
	Member string `json:"member,omitempty"`
}

// verdict is the result of compare --switch-off.
type verdict struct {
	Safe    bool   `json:"safe"`
	Source  string `json:"source"`
	Members int    `json:"members"`
	Users   []user `json:"users"`
	// Configs have a content in Nacos that rollcall never had.
	Configs []configsync.Item `json:"configs"`
	// Findings are all differences in the data, also those in Configs.
	Findings findings `json:"findings"`
	// Unchecked says what could not be looked at.
	Unchecked []string `json:"unchecked"`
	// Blind says what no verdict can cover.
	Blind   []string `json:"blind"`
	failure error    // the first
}

func (v *verdict) render(t *output.Text) {
	if len(v.Users) > 0 {
		t.Row("ROLE", "ADDRESS", "USES", "APP", "AGENT", "MEMBER")
	}
	for _, u := range v.Users {
		t.Row(u.Role, u.Address, u.Uses, u.App, u.Agent, u.Member)
	}
	if len(v.Users) > 0 && len(v.Findings) > 0 {
		t.Line("")
	}
	v.Findings.render(t)
	for _, text := range v.Unchecked {
		t.Line("Not checked: %s", text)
	}
	if v.Safe {
		t.Line("Safe to switch off %s: no provider, subscriber, listener or connection on its %s, and no difference that blocks.",
			v.Source, output.Count(v.Members, "member"))
	}
	t.Line("This result does not cover:")
	for _, text := range v.Blind {
		t.Line("  %s", text)
	}
}

// checked records a failure to look at something, and reports whether there was none.
func (v *verdict) checked(subject string, err error) bool {
	if err != nil {
		v.Unchecked = append(v.Unchecked, subject+": "+strings.Join(strings.Fields(err.Error()), " "))
		v.failure = cmp.Or(v.failure, err)
	}
	return err == nil
}

// switchOff needs two clean inspections, --interval apart: one can miss a client that is reconnecting.
func (c comparer) switchOff(ctx context.Context) error {
	v := c.inspect(ctx)
	if v.Safe && clock.Sleep(ctx, c.interval) {
		c.syncer = c.newSyncer() // without the first one's cache
		v = c.inspect(ctx)
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	switch err := c.Print(v, v.render); {
	case err != nil || v.Safe:
		return err
	case len(v.Users)+len(v.Findings.blocking()) > 0:
		return cli.Exitf(cli.ExitDiffers, "not safe to switch off: %s of Nacos, %s to copy, %s", output.Count(len(v.Users), "use"),
			output.Count(len(v.Configs), "configuration"), output.Count(len(v.Findings.blocking())-len(v.Configs), "other difference"))
	}
	return fmt.Errorf("cannot tell whether it is safe to switch off: %w", v.failure)
}

func (c comparer) inspect(ctx context.Context) *verdict {
	v := &verdict{
		Source: c.source.Product(), Users: []user{}, Configs: []configsync.Item{}, Findings: findings{}, Unchecked: []string{}, Blind: c.source.Blind(),
	}
	services, err := c.API.OwnServices(ctx)
	v.checked("the services of rollcall", err)
	var persistent []apiv1.Instance
	if s, err := c.surveySource(ctx); v.checked("the services", err) {
		persistent = s.Instances
		v.checked("the services", s.unlisted)
		for _, service := range s.readings {
			services = append(services, service.ServiceKey)
			v.checked("service "+plan.ServiceName(service.ServiceKey), service.refusal)
		}
		v.Findings = append(v.Findings, s.findings()...)
		v.checked("the providers", c.addProviders(ctx, v, s))
		c.addChecks(ctx, v, s)
	}
	c.addAccounts(ctx, v)
	c.addImportWait(ctx, v)
	services = distinct(services)
	report, err := c.syncer.Round(ctx, configsync.Mode{}, c.configProgress)
	v.checked("the configurations", err)
	v.addConfigs(report)
	c.addAI(ctx, v, persistent, namespacesOf(services), report.Namespaces)
	members, err := c.source.Members(ctx)
	v.checked("the members", err)
	for _, m := range members {
		v.checked("member "+m.Address, c.addClients(ctx, v, m, services, report.Keys))
	}
	slices.SortFunc(v.Users, func(a, b user) int {
		return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.Address, b.Address), cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)))
	})
	v.Members, v.Safe = len(members), len(v.Users)+len(v.Findings.blocking())+len(v.Unchecked) == 0
	return v
}

func (v *verdict) addConfigs(report configsync.Report) {
	var encrypted []string
	for _, item := range report.Items {
		f := configFinding(item)
		if v.Findings = append(v.Findings, f); f.Blocks {
			v.Configs = append(v.Configs, item)
		} else if item.Encrypted {
			encrypted = append(encrypted, f.Name)
		}
	}
	if len(encrypted) > 0 {
		v.Blind = append(v.Blind, "Encrypted, so not compared: "+strings.Join(encrypted, ", ")+".")
	}
	if len(report.Uncompared) > 0 {
		v.Blind = append(v.Blind, "Gray contents that Nacos does not hand out, so not compared: "+strings.Join(report.Uncompared, ", ")+".")
	}
}

// addChecks adds what the settings of the clusters do not tell about their health checks.
func (c comparer) addChecks(ctx context.Context, v *verdict, s *survey) {
	if slices.ContainsFunc(s.items, func(it item) bool { return it.Secrets != "" }) {
		v.Blind = append(v.Blind, "rollcall does not return the headers and passwords of health checks: only a change in Nacos after import --configs shows.")
	}
	if len(s.Instances) == 0 {
		return
	}
	if off, err := c.source.ChecksOff(ctx); err != nil {
		v.Blind = append(v.Blind, "Nacos did not say whether its health checks are off.")
	} else if off {
		v.Findings = append(v.Findings, notice("switch", "healthCheckEnabled", "off in Nacos, but rollcall probes persistent instances"))
	}
}

// addProviders adds the ephemeral instances that are not mirrors of rollcall's, and the persistent ones that
// rollcall lacks.
func (c comparer) addProviders(ctx context.Context, v *verdict, s *survey) error {
	ours, err := api.ListIn[apiv1.InstanceKey](ctx, c.API, api.Path("instances"), nil)
	if err != nil {
		return err
	}
	copied := map[apiv1.InstanceKey]bool{}
	for _, key := range ours {
		copied[key] = true
	}
	var theirs []plan.Instance
	for _, service := range s.readings {
		theirs = append(theirs, service.instances...)
	}
	kept := map[string]bool{}
	for _, it := range s.items {
		kept[it.Name] = it.kept
	}
	for _, in := range theirs {
		u := user{Role: "provider", Address: address(in.InstanceKey), Uses: plan.ServiceName(in.ServiceKey)}
		mirror := in.Source() == bridge.RollcallName
		switch {
		case (mirror || !in.Ephemeral) && copied[in.InstanceKey], !in.Ephemeral && kept[u.Uses+" "+u.Address+" "+in.Cluster]:
			continue
		case !in.Ephemeral:
			u.Role = "persistent"
		case mirror: // a client may have inherited the mark
			u.Agent = "marked as a mirror, but not in rollcall"
		}
		v.Users = append(v.Users, u)
	}
	return nil
}

// addClients adds what one member serves. Connections also cover names that neither side has.
func (c comparer) addClients(ctx context.Context, v *verdict, m nacos.Member, services []apiv1.ServiceKey, configs []apiv1.ConfigKey) error {
	connections, connErr := m.Connections(ctx)
	if errors.Is(connErr, nacos.ErrUnavailable) {
		return connErr
	}
	for _, conn := range connections {
		v.Users = append(v.Users, user{"connection", conn.IP, conn.Module, conn.App, conn.Agent, m.Address})
	}
	subscribers, subErr := collect(ctx, c.Progress("subscribers").Of(len(services), "service"), services,
		func(ctx context.Context, key apiv1.ServiceKey) (users []user, err error) {
			found, err := m.Subscribers(ctx, key, services)
			for _, s := range found {
				users = append(users, user{"subscriber", s.IP, plan.ServiceName(key), s.App, s.Agent, m.Address})
			}
			return users, err
		})
	listeners, err := collect(ctx, c.Progress("listeners").Of(len(configs), "configuration"), configs,
		func(ctx context.Context, key apiv1.ConfigKey) (users []user, err error) {
			ips, err := m.Listeners(ctx, key)
			for _, ip := range ips {
				users = append(users, user{Role: "listener", Address: ip, Uses: key.String(), Member: m.Address})
			}
			return users, err
		})
	v.Users = append(append(v.Users, subscribers...), listeners...)
	return cmp.Or(connErr, subErr, err)
}
