package configplan

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// maxNamedClients bounds the addresses in a warning.
const maxNamedClients = 10

// Obstacles say which of the clients that a step is for cannot get it, however long one waits. They read the same before
// and after the commit, so both a plan and a wait call this. The rollout must list all listeners.
func Obstacles(step apiv1.ConfigStep, r apiv1.ConfigRollout) (found []apiv1.ConfigWarning) {
	warn := func(code string, addresses []string, format string) {
		if len(addresses) > 0 {
			found = append(found, apiv1.ConfigWarning{Code: code, Message: fmt.Sprintf(format, someOf(addresses))})
		}
	}
	warn(apiv1.WarnLeftoverBeta, keptByBeta(step, r), "the gray content beta keeps the new text from the listeners at %s")
	warn(apiv1.WarnAbsentAddress, absentAddresses(step, r), "the text is meant for %s, where no client listens")
	warn(apiv1.WarnRefusedClient, r.Refused, "clients at %s are refused for their credentials or permissions, and keep the text that they have")
	return found
}

// keptByBeta has no counterpart for tags and labels, which are meant to last.
func keptByBeta(step apiv1.ConfigStep, r apiv1.ConfigRollout) (addresses []string) {
	outdated := slices.ContainsFunc(step.Stays, func(stay apiv1.ConfigStay) bool { return stay.Outdated })
	newText := step.Changes() && (step.Replaces == nil || step.Replaces.MD5 != step.MD5)
	endsBeta := step.Action == apiv1.ConfigPromote && step.Source != nil && step.Source.GrayName() == config.BetaName
	gray := grayOf(step)
	if gray.Name == config.BetaName || step.Deletes() || endsBeta || !newText && !outdated {
		return nil
	}
	for _, l := range r.Listeners {
		kept := l.Gray != nil && l.Gray.Name == config.BetaName && l.MD5 != step.MD5
		if kept && (gray.Name == "" || gray.Matches(new(clientOf(l)))) {
			addresses = append(addresses, l.Client())
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

// absentAddresses are only among those that the step adds. One that was there before must not block a corrected text.
func absentAddresses(step apiv1.ConfigStep, r apiv1.ConfigRollout) (addresses []string) {
	if !isBeta(step) || step.Deletes() {
		return nil
	}
	accounted := map[netip.Addr]bool{}
	for _, address := range replacedGray(step).Addresses() {
		accounted[address] = true
	}
	for _, l := range r.Listeners {
		if !l.Disconnected {
			accounted[addressOf(l.Address)] = true
			accounted[addressOf(l.Via)] = true
		}
	}
	for _, address := range grayOf(step).Addresses() {
		if !accounted[address] {
			addresses = append(addresses, address.String())
		}
	}
	return addresses
}

// overtaken reports whether a listener that a committed step is for is served something else. Another change has then
// followed, or the node that responds has yet to apply this one.
func overtaken(step apiv1.ConfigStep, r apiv1.ConfigRollout) bool {
	if step.Action == "" {
		return false
	}
	gray := grayOf(step)
	return slices.ContainsFunc(r.Listeners, func(l apiv1.ConfigListener) bool {
		served := ""
		if l.Gray != nil {
			served = l.Gray.Name
		}
		switch {
		case step.Deletes():
			return l.Gets != 0 && (gray.Name == "" || served == gray.Name)
		case served == gray.Name:
			return l.Current && l.MD5 != step.MD5
		case gray.Name == "":
			return false
		}
		outranked := served != "" && gray.Name != config.BetaName
		return !outranked && gray.Matches(new(clientOf(l)))
	})
}

// grayOf is zero for a step of the formal content.
func grayOf(step apiv1.ConfigStep) config.Gray {
	if step.Gray == nil {
		return config.Gray{}
	}
	return config.Gray(*step.Gray)
}

// replacedGray is zero unless the step replaces a gray content.
func replacedGray(step apiv1.ConfigStep) config.Gray {
	if step.Replaces == nil || step.Replaces.Gray == nil {
		return config.Gray{}
	}
	return config.Gray(*step.Replaces.Gray)
}

func isBeta(step apiv1.ConfigStep) bool { return grayOf(step).Name == config.BetaName }

func clientOf(l apiv1.ConfigListener) config.Client {
	return config.Client{Claimed: l.Address, Address: l.Via, Tag: l.Tag, Labels: l.Labels}
}

func someOf(addresses []string) string {
	if len(addresses) <= maxNamedClients {
		return strings.Join(addresses, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(addresses[:maxNamedClients], ", "), len(addresses)-maxNamedClients)
}
