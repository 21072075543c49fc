package state

import (
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// OutboxDigest keeps the digest in step with Outbox.
func (s *State) OutboxDigest() outbox.Digest { return outboxDigest{&s.Sum} }

// EndOutage records that a service has a usable instance.
func (s *State) EndOutage(k registry.ServiceKey, at outbox.Stamp, cause string) {
	if s.Rules().KeepsEndedOutages() {
		s.Outbox.KeepGap(s.OutboxDigest(), k, at.Time, false)
	}
	s.Outbox.Up(s.OutboxDigest(), k, at, cause)
}

// DismissOutage records that an operator has deleted a service, and reports whether that has ended an outage.
func (s *State) DismissOutage(k registry.ServiceKey, now int64) bool {
	if s.Rules().KeepsEndedOutages() {
		s.Outbox.KeepGap(s.OutboxDigest(), k, now, true)
	}
	return s.Outbox.Dismiss(s.OutboxDigest(), k)
}

type outboxDigest struct{ sum *Sum }

func (d outboxDigest) Add(r outbox.Record)  { d.sum.Add(hashOfOutbox(r)) }
func (d outboxDigest) Drop(r outbox.Record) { d.sum.Sub(hashOfOutbox(r)) }

func hashOfOutbox(r outbox.Record) Sum { return HashOf(codec.AppendOutbox(make([]byte, 0, 192), r)) }

// adoptOutbox gives a restored state the outbox of live, and adds events for the restore and for the services
// that it takes down or brings up.
func (s *State) adoptOutbox(live *State) {
	d, at := s.OutboxDigest(), outbox.Stamp{Index: s.Index, Time: s.Globals.LastTime}
	for _, r := range s.Outbox.Records() {
		d.Drop(r)
	}
	if s.Outbox = live.Outbox.Clone(); !s.Outbox.Active() && !s.Rules().RecordsOutages() {
		return
	}
	for _, r := range s.Outbox.Records() {
		d.Add(r)
	}
	s.Outbox.Append(d, outbox.Event{Stamp: at, Kind: outbox.BackupRestored})
	for _, namespace := range live.Reg.Namespaces() {
		for _, svc := range live.Reg.Services(namespace) {
			if outbox.Serves(svc) && !outbox.Serves(s.Reg.Service(svc.Key)) && !s.Mirrors.Has(namespace) {
				s.Outbox.Down(d, svc.Key, at, outbox.ByRestore, fallback.From(s.Reg.Service(svc.Key)), s.Rules().RecordsOutages())
			}
		}
	}
	for _, namespace := range s.Reg.Namespaces() {
		for _, svc := range s.Reg.Services(namespace) {
			if outbox.Serves(svc) {
				s.EndOutage(svc.Key, at, outbox.ByRestore)
			}
		}
	}
	for _, e := range s.switchesSince(live) {
		e.Stamp, e.Cause = at, outbox.ByRestore
		s.Outbox.Append(d, e)
	}
}
