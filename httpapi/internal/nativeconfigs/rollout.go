package nativeconfigs

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

type rolloutInput struct {
	Ref
	Limit int    `query:"limit" default:"1000" minimum:"1" maximum:"100000"`
	Share string `query:"share" doc:"A count such as 1, or a percentage such as 25%: also choose that many of the addresses for a beta, or fail with 409."`
}

func (h handlers) rollout(c *call, in *rolloutInput) (apiv1.ConfigRollout, error) {
	stored, out, err := c.wholeRollout(in.Ref)
	if err == nil && in.Share != "" {
		out.Chosen, err = choose(in, stored, out)
	}
	out.Listeners = out.Listeners[:min(out.Total, in.Limit)]
	return out, err
}

type verdictInput struct {
	Ref
	Limit int `query:"limit" default:"1000" minimum:"1" maximum:"100000"`
	Body  apiv1.ConfigWait
}

func (h handlers) verdict(c *call, in *verdictInput) (apiv1.ConfigRollout, error) {
	_, out, err := c.wholeRollout(in.Ref)
	if err != nil {
		return out, err
	}
	out.Verdict = new(configplan.Verdict(in.Body, out))
	out.Listeners = out.Listeners[:min(out.Total, in.Limit)]
	return out, nil
}

type verdictsInput struct {
	Limit int `query:"limit" default:"20" minimum:"1" maximum:"100" doc:"The listeners named for each."`
	Body  apiv1.ConfigWaits
}

func (h handlers) verdicts(c *call, in *verdictsInput) (out apiv1.ConfigRollouts, _ error) {
	start := time.Now()
	for _, w := range in.Body.Items {
		r, err := h.verdict(c, &verdictInput{Ref(w.ConfigKey), in.Limit, w.ConfigWait})
		if err != nil {
			return out, err
		}
		err = c.Request.HoldMore(int64(stepBytes + warningBytes*(len(r.Listeners)+len(r.Refused))))
		if err != nil && len(out.Items) > 0 { // the caller asks again for the rest
			break
		}
		if err != nil {
			return out, err
		}
		r.Listeners = slices.Clone(r.Listeners) // frees those beyond the limit
		out.Items = append(out.Items, r)
		if time.Since(start) > countTime || c.Err() != nil {
			break
		}
	}
	return out, nil
}

func (c *call) wholeRollout(ref Ref) (*config.Config, apiv1.ConfigRollout, error) {
	e, stored, err := c.stored(ref)
	if err != nil {
		return nil, apiv1.ConfigRollout{}, err
	}
	out := rolloutOf(stored, e.Audience(c))
	if len(out.Unanswered) > 0 {
		out.Lost = c.lostAmong(e, out.Unanswered)
	}
	return stored, out, nil
}

func (c *call) lostAmong(e configservice.Entry, members []string) []string {
	return slices.DeleteFunc(e.LostMembers(c), func(id string) bool { return !slices.Contains(members, id) })
}

// rolloutOf lists all listeners.
func rolloutOf(stored *config.Config, a configservice.Audience) apiv1.ConfigRollout {
	all := rest.Map(configservice.Clients(a.Watches), func(w configservice.Listening) apiv1.ConfigListener { return listener(stored, w) })
	slices.SortFunc(all, func(a, b apiv1.ConfigListener) int {
		if a.Current != b.Current {
			return cmp.Compare(number(a.Current), number(b.Current))
		}
		first, _ := netip.ParseAddr(a.Address) // what a client claims may be no address; it then sorts as text
		second, _ := netip.ParseAddr(b.Address)
		return cmp.Or(first.Compare(second), cmp.Compare(a.Address, b.Address), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Gets, b.Gets))
	})
	out := apiv1.ConfigRollout{Total: len(all), Listeners: all, Unanswered: a.Unanswered, Returning: a.Returning, Missing: !stored.Live()}
	for _, l := range all {
		out.Current += number(l.Current)
	}
	for _, w := range a.Refused {
		out.Refused = append(out.Refused, listener(nil, w).Client())
	}
	slices.Sort(out.Refused)
	return out
}

func choose(in *rolloutInput, stored *config.Config, whole apiv1.ConfigRollout) ([]string, error) {
	share, err := configplan.ParseShare(in.Share)
	if err != nil {
		return nil, err
	}
	rule := ""
	if beta := stored.Content(config.BetaName); beta != nil {
		rule = beta.Gray.Rule
	}
	return share.Choose(in.key(), rule, whole)
}

func number(b bool) int {
	if b {
		return 1
	}
	return 0
}

func listener(stored *config.Config, w configservice.Listening) apiv1.ConfigListener {
	l := apiv1.ConfigListener{Node: w.Node, Address: w.Address, App: w.App, Tag: w.Client.Tag, Labels: w.Client.Labels, MD5: w.MD5,
		Agent: w.Client.Agent, Current: w.MD5 == "", Proxied: w.Proxied}
	if p := w.Span; p != nil && p.Ended > 0 {
		l.Returned, l.Disconnected = !p.Connection, p.Connection
	}
	if w.Client.Address != w.Address {
		l.Via = w.Client.Address
	}
	if served := stored.For(&w.Client); served != nil {
		l.Gets, l.Gray, l.Current = served.Revision, gray(served), served.MD5 == w.MD5
	}
	if l.Current {
		l.Holds = l.Gets
	} else if stored != nil && w.MD5 != "" {
		for _, v := range stored.Versions { // the newest wins
			if v.MD5 == w.MD5 {
				l.Holds = v.Revision
			}
		}
	}
	return l
}
