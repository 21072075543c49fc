package configplan

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// maxNamedCanaries bounds the lost canaries that a step names.
const maxNamedCanaries = 10

// maxSkewMs is how far in the future a text's date may be before it says nothing about restarts.
const maxSkewMs = 5000

// Listener is a client that listens now. Like all times here, Started is in milliseconds since 1970.
type Listener struct {
	config.Client
	MD5 string
	// Started is when its process was last seen to start, or the one before it to end. It is 0 if that is not known.
	Started int64
}

// Departure is an instance of a listener's application that has left its service, or has become unhealthy.
type Departure struct {
	Host, Service string
	At            int64
	// Back says that the instance serves again.
	Back bool
}

// Witnesses is what is known of the clients of a key.
type Witnesses struct {
	Listeners  []Listener
	Departures []Departure
	// Partial says that a member did not respond, so listeners may be missing.
	Partial bool
	// Now is by the clock that gave the listeners' starts.
	Now int64
}

// Trial is the gray content whose text the step may give to more clients: that of a promotion, or a beta whose text is
// published again, as a beta or as the formal content. It is nil for other steps; a new text begins a new trial.
func (s *Step) Trial() *config.Version {
	if s.Action == apiv1.ConfigPromote {
		return s.Source
	}
	beta := s.before.Content(config.BetaName)
	if beta == nil || beta.MD5 != s.MD5 || s.Outcome == apiv1.StepDeleted {
		return nil
	}
	widens := s.Gray.Name == config.BetaName
	forAll := s.Gray.Name == "" && (s.Replaces == nil || s.Replaces.MD5 != s.MD5)
	if widens || forAll && s.Action != apiv1.ConfigRollback { // that rollback is a repair, with a text that all have had
		return beta
	}
	return nil
}

// canary is an address that should hold the text of a trial.
type canary struct {
	listeners []Listener
	// got is since when it has been served that text, and joined since when any text of the gray release.
	got, joined int64
}

// JudgeCanaries counts the listeners that hold the text of the step's Trial, and warns if none does or some are lost.
func (s *Step) JudgeCanaries(w Witnesses) {
	trial := s.Trial()
	verdict := &apiv1.ConfigCanaries{}
	canaries := listedCanaries(s.before, trial)
	sharers := crowd{}
	for _, l := range w.Listeners {
		sharers.add(l.Client)
	}
	for _, l := range w.Listeners {
		if !s.serves(trial, canaries, l) {
			continue
		}
		if l.MD5 == trial.MD5 {
			verdict.Holders++
		}
		if trial.Gray.Kind() != config.ByAddress {
			l.Started = 0 // a client with the tag or labels may well be started for the trial
			if own := sharers.narrowest(l.Client); canaries[own] == nil {
				canaries[own] = &canary{got: written(s.before, trial).Time, joined: trial.Created}
			}
		}
		for _, address := range addressesOf(l.Client) {
			if c := canaries[address]; c != nil {
				c.listeners = append(c.listeners, l)
			}
		}
	}
	departures := map[netip.Addr][]Departure{}
	for _, d := range w.Departures {
		if host := addressOf(d.Host); host.IsValid() {
			departures[host] = append(departures[host], d)
		}
	}
	for _, address := range slices.SortedFunc(maps.Keys(canaries), netip.Addr.Compare) {
		loss := canaries[address].judge(trial.MD5, departures, w)
		if loss.Cause == "" {
			continue
		}
		verdict.Lost++
		if verdict.Lost <= maxNamedCanaries {
			loss.Address = address.String()
			verdict.Losses = append(verdict.Losses, loss)
		}
	}
	s.canaries = verdict
	if verdict.Holders == 0 || verdict.Lost > 0 {
		s.Warnings = append(s.Warnings, apiv1.ConfigWarning{Code: apiv1.WarnLostCanary, Message: lossText(trial.Gray.Name, verdict)})
	}
}

// LeaveUnjudged warns that there was no time for JudgeCanaries.
func (s *Step) LeaveUnjudged() {
	s.Warnings = append(s.Warnings, apiv1.ConfigWarning{Code: apiv1.WarnLostCanary,
		Message: fmt.Sprintf("there was no time to check the canaries of the gray content %s: change fewer configurations at once", s.Trial().Gray.Name)})
}

// serves reports whether a listener gets the trial. A beta is tried first, so its rule need not be parsed again for each listener.
func (s *Step) serves(trial *config.Version, canaries map[netip.Addr]*canary, l Listener) bool {
	if trial.Gray.Kind() == config.ByAddress {
		return canaries[addressOf(l.Claimed)] != nil || canaries[addressOf(l.Address)] != nil
	}
	served := s.before.For(&l.Client)
	return served != nil && served.Gray.Name == trial.Gray.Name
}

// listedCanaries are the addresses of a beta, with the times that its history gives them. Other rules list none.
func listedCanaries(c *config.Config, trial *config.Version) map[netip.Addr]*canary {
	canaries := map[netip.Addr]*canary{}
	for _, address := range trial.Gray.Addresses() {
		canaries[address] = &canary{got: trial.Time, joined: trial.Time}
	}
	unbroken, sameText := canaries, true
	for _, v := range slices.Backward(c.Versions) {
		if v.Gray.Name != trial.Gray.Name || v.Revision < trial.ID {
			continue
		}
		sameText = sameText && v.MD5 == trial.MD5
		listed := map[netip.Addr]*canary{}
		for _, address := range v.Gray.Addresses() {
			if one := unbroken[address]; one != nil {
				listed[address] = one
				one.joined = v.Time
				if sameText {
					one.got = v.Time
				}
			}
		}
		unbroken = listed
	}
	return canaries
}

// judge returns no cause for a canary that is well.
func (c *canary) judge(md5 string, departures map[netip.Addr][]Departure, w Witnesses) apiv1.ConfigLoss {
	switch {
	case len(c.listeners) == 0 && w.Partial:
		return apiv1.ConfigLoss{Cause: apiv1.LossUnseen}
	case len(c.listeners) == 0:
		return apiv1.ConfigLoss{Cause: apiv1.LossAbsent}
	case slices.ContainsFunc(c.listeners, func(l Listener) bool { return l.Started > c.got }):
		return apiv1.ConfigLoss{Cause: apiv1.LossRestarted}
	case slices.ContainsFunc(c.listeners, func(l Listener) bool { return l.MD5 != md5 }):
		return apiv1.ConfigLoss{Cause: apiv1.LossBehind}
	}
	for _, l := range c.listeners {
		// An application may register either address, whichever its SDK reports.
		for _, d := range slices.Concat(departures[addressOf(l.Claimed)], departures[addressOf(l.Address)]) {
			// An instance that an earlier text took away must return, or this text has not mended it.
			if d.At >= c.got || d.At >= c.joined && !d.Back {
				return apiv1.ConfigLoss{Cause: apiv1.LossInstance, Service: d.Service}
			}
		}
	}
	// The log's time never goes back, so after a leader whose clock was ahead every start seems to precede the text.
	hasStarted := slices.ContainsFunc(c.listeners, func(l Listener) bool { return l.Started != 0 })
	if hasStarted && c.got > w.Now+maxSkewMs {
		return apiv1.ConfigLoss{Cause: apiv1.LossUndated}
	}
	return apiv1.ConfigLoss{}
}

var lossPhrases = map[string]string{
	apiv1.LossAbsent:    "does not listen any more",
	apiv1.LossUnseen:    "does not listen at the members that respond",
	apiv1.LossRestarted: "has restarted since it got the text",
	apiv1.LossUndated:   "may have restarted unnoticed, because the text's date is in the future (see rollcall doctor)",
	apiv1.LossBehind:    "has not taken the text",
	apiv1.LossInstance:  "has lost its instance of ",
}

func lossText(gray string, verdict *apiv1.ConfigCanaries) string {
	if verdict.Lost == 0 {
		return fmt.Sprintf("no listener has the gray content %s, so nothing shows that it works", gray)
	}
	var parts []string
	for _, loss := range verdict.Losses {
		parts = append(parts, loss.Address+" "+lossPhrases[loss.Cause]+loss.Service)
	}
	if more := verdict.Lost - len(parts); more > 0 {
		parts = append(parts, fmt.Sprintf("and %d more", more))
	}
	return fmt.Sprintf("the gray content %s has lost canaries, and its text may be the cause: %s", gray, strings.Join(parts, "; "))
}
