package consumers

import (
	"encoding/json"
	"errors"
	"io"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

var errIncomplete = errors.New("not all consumers have found room in the memory")

// record is one line of a saved Memory.
type record struct {
	Kind          string
	Consumer      Consumer       `json:",omitzero"`
	Seen          int64          `json:",omitempty"`
	Watch         notify.Watch   `json:",omitzero"`
	Subscriptions []Subscription `json:",omitempty"`
	Accounted     bool           `json:",omitempty"`
	// BeforeStop marks a watch that no planned stop has ended. Files of 1.3.0 lack it, so all their watches count as ended by the stop.
	BeforeStop bool `json:",omitempty"`
}

// The kinds of record. kindClosedDropped has only Seen, which is closings.dropped, and kindGaveWay has room.gaveWay there.
// kindSpare and kindSpareWatch are consumers that are only to be named.
const (
	kindConsumer       = "consumer"
	kindDenial         = "denial"
	kindDeregistration = "deregistration"
	kindWatch          = "watch"
	kindClosed         = "closed"
	kindClosedDropped  = "closed_dropped"
	kindSpare          = "spare"
	kindSpareWatch     = "spare_watch"
	kindGaveWay        = "gave_way"
)

// tables are the parts that consist of entries, by their kind of record.
func (m *Memory) tables() map[string]*Memory {
	return map[string]*Memory{kindConsumer: m, kindDenial: m.denials, kindDeregistration: m.deregistrations}
}

// Save writes all that waits count on or name, for a node whose client ports have closed. It fails if a consumer may be missing.
func (m *Memory) Save(out *json.Encoder) error {
	oldest := m.oldest()
	if !m.whole(oldest) {
		return errIncomplete
	}
	var err error
	write := func(records []record) {
		for i := 0; i < len(records) && err == nil; i++ {
			err = out.Encode(&records[i])
		}
	}
	for kind, table := range m.tables() {
		for i := range table.shards {
			write(table.shards[i].records(kind, oldest))
		}
	}
	write(m.watches.records(oldest))
	write(m.closings.records(oldest))
	// Last, so that they take no room from the others.
	for i := range m.shards {
		write(m.shards[i].spareRecords(oldest))
	}
	write(m.watches.spareRecords(oldest))
	if gaveWay := m.room.gaveWay.Load(); gaveWay > oldest-int64(NamedFor) {
		write([]record{{Kind: kindGaveWay, Seen: gaveWay}})
	}
	return err
}

// whole reports whether every consumer has found room, and every watch has ended.
func (m *Memory) whole(oldest int64) bool {
	for i := range m.dropped {
		if m.dropped[i].Load() > oldest {
			return false
		}
	}
	m.watches.mu.Lock()
	defer m.watches.mu.Unlock()
	return m.watches.dropped <= oldest && len(m.watches.open) == 0
}

func (s *shard) records(kind string, oldest int64) (records []record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, entries := range s.services {
		for _, e := range entries {
			if !e.spare(oldest) {
				records = append(records, record{Kind: kind, Consumer: e.Consumer, Seen: e.seen, Accounted: e.accounted})
			}
		}
	}
	return records
}

func (s *shard) spareRecords(oldest int64) (records []record) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, entries := range s.services {
		for _, e := range entries {
			if e.spare(oldest) && e.unexplained(oldest) {
				records = append(records, record{Kind: kindSpare, Consumer: e.Consumer, Seen: e.ended()})
			}
		}
	}
	return records
}

func (w *Watcher) record(kind string) record {
	return record{Kind: kind, Consumer: w.Consumer, Watch: w.key.watch, Seen: w.seen, Accounted: w.accounted, BeforeStop: !w.endedByStop}
}

func (ws *watches) spareRecords(oldest int64) (records []record) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, w := range ws.left {
		named := w.unexplained(oldest) || !w.forgotten(oldest)
		if w.spare(oldest) && named {
			records = append(records, w.record(kindSpareWatch))
		}
	}
	return records
}

func (ws *watches) records(oldest int64) (records []record) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, w := range ws.left {
		if !w.spare(oldest) {
			records = append(records, w.record(kindWatch))
		}
	}
	return records
}

func (cs *closings) records(oldest int64) (records []record) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.dropped > oldest {
		records = append(records, record{Kind: kindClosedDropped, Seen: cs.dropped})
	}
	for _, one := range cs.list {
		if one.seen > oldest {
			records = append(records, record{Kind: kindClosed, Consumer: one.client, Subscriptions: one.subscriptions})
		}
	}
	return records
}

// Load reads what Save has written into a Memory that is not in use yet. Call Resume before the first Sweep.
// After an error the Memory has some of the consumers.
func (m *Memory) Load(in *json.Decoder) error {
	tables := m.tables()
	now := time.Now().UnixNano()
	for {
		var r record
		err := in.Decode(&r)
		switch {
		case errors.Is(err, io.EOF) && m.whole(m.oldest()):
			return nil
		case errors.Is(err, io.EOF):
			return errIncomplete
		case err != nil:
			return err
		case r.Consumer.Stopped: // 1.3.0 has kept a refused poller for an hour in this way
			r.Consumer.Stopped = false
			m.keepSpare(r.Consumer, r.Seen-int64(NamedFor))
		case r.Kind == kindSpare:
			m.keepSpare(r.Consumer, r.Seen)
		case r.Kind == kindSpareWatch:
			m.loadWatch(&r, r.Seen)
		case r.Kind == kindGaveWay:
			m.room.note(r.Seen)
		case tables[r.Kind] != nil:
			tables[r.Kind].loadEntry(&r, now)
		case r.Kind == kindWatch:
			m.loadWatch(&r, now)
		case r.Kind == kindClosed:
			m.closings.add(&closing{client: r.Consumer, subscriptions: r.Subscriptions, seen: now, loaded: true})
		case r.Kind == kindClosedDropped:
			m.closings.dropped = r.Seen
		default:
			return errors.New("unknown kind of record: " + r.Kind)
		}
	}
}

func (m *Memory) loadEntry(r *record, now int64) {
	e, s := m.lock(&r.Consumer.Identity, true)
	if e == nil {
		return
	}
	defer s.mu.Unlock()
	if e.Holds.At > r.Consumer.Holds.At { // two pollers whose long texts were cut to the same, of which Merge takes the later
		return
	}
	e.Consumer = r.Consumer
	e.seen = now
	e.Due = now
	e.accounted = r.Accounted
	e.loaded = true
}

func (m *Memory) loadWatch(r *record, seen int64) {
	w := m.Watch(r.Consumer.Identity, r.Watch, nil)
	m.watches.mu.Lock()
	defer m.watches.mu.Unlock()
	w.Consumer = r.Consumer
	w.accounted = r.Accounted
	w.loaded = r.Kind == kindWatch
	w.endedByStop = !r.BeforeStop
	w.remember(seen)
}
