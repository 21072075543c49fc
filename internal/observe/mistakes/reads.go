package mistakes

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

// maxReaders bounds the connections in one member's report.
const maxReaders = 500

// Read is a client's last read of a configuration.
type Read struct {
	Key   config.Key
	At    time.Time
	Found bool `json:",omitempty"`
	// Watched says that a listen has followed it.
	Watched bool `json:",omitempty"`
}

// Reads are the first of a connection before it listens to anything, which is when an application starts.
// It is safe for concurrent use.
type Reads struct {
	mu      sync.Mutex
	listens bool
	all     []Read
}

// Note adds a permitted read. It leaves out what Dubbo reads by itself, whether or not anybody has published it.
func (r *Reads) Note(k config.Key, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.listens || k.IsMapping() || k.DataID == "dubbo.properties" {
		return
	}
	if i := r.index(k); i >= 0 {
		r.all[i].At = time.Now()
		r.all[i].Found = found
	} else if len(r.all) < MaxSubjects {
		r.all = append(r.all, Read{Key: Config(k, false).kept().key(), At: time.Now(), Found: found})
	}
}

// Watch adds a listen.
func (r *Reads) Watch(k config.Key) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.listens = true
	if i := r.index(k); i >= 0 {
		r.all[i].Watched = true
	}
}

func (r *Reads) index(k config.Key) int {
	return slices.IndexFunc(r.all, func(read Read) bool { return read.Key == k })
}

// Disconnected remembers the reads of a connection that has never listened, as when Spring exits during its start.
func (l *Log) Disconnected(c Client, r *Reads) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if l == nil || r.listens {
		return
	}
	for _, read := range r.all {
		l.reads.add(record{Client: c.kept(), Subject: Config(read.Key, false), found: read.Found})
	}
}

// Reader is the reads of an open connection, or those of a client's ended ones.
type Reader struct {
	Client
	Reads []Read
	Ended bool `json:",omitempty"`
}

// readers are those that have read a selected key. The ones that listen to all of it are the first to be left out.
func (l *Log) readers(w Watches) []Reader {
	var suspects, others []Reader
	add := func(c Client, reads []Read, ended bool) {
		if !c.isAt(w.Address) || !slices.ContainsFunc(reads, func(r Read) bool { return fits(w.Stem, config.Stem(r.Key.DataID)) }) {
			return
		}
		list := &others
		if slices.ContainsFunc(reads, func(r Read) bool { return !r.Watched }) {
			list = &suspects
		}
		if len(*list) < maxReaders {
			*list = append(*list, Reader{c.kept(), slices.Clone(reads), ended})
		}
	}
	ended := map[Client][]Read{}
	l.reads.each(func(r record, seen span) {
		ended[r.Client] = append(ended[r.Client], Read{Key: r.key(), At: seen.last, Found: r.found})
	})
	for c, reads := range ended {
		add(c, reads, true)
	}
	if l.port != nil {
		l.port.Readers(func(c Client, r *Reads) {
			r.mu.Lock()
			defer r.mu.Unlock()
			add(c, r.all, false)
		})
	}
	all := append(suspects, others...)
	return all[:min(len(all), maxReaders)]
}

// ReadsOf asks for the clients that have read a configuration which is named after a service.
func ReadsOf(service string) *Watches { return &Watches{Stem: strings.ToLower(service)} }
