package fsm

import (
	"bytes"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// benchInstance is the n-th instance of a fleet of services with ten instances each.
func benchInstance(n int) command.Register {
	c := register(fmt.Sprintf("service-%d", n/10), fmt.Sprintf("10.%d.%d.%d", n>>16&255, n>>8&255, n&255), 8080)
	c.Spec.Metadata = registry.Metadata{
		{Key: "preserved.register.source", Value: "SPRING_CLOUD"}, {Key: "version", Value: "1.4.2"},
	}
	return c
}

// fromClient gives a command the origin that a node adds. The worst case: each comes from another host.
func fromClient(c command.Command, n int) command.Command {
	return by(registry.Origin{
		Addr: fmt.Sprintf("10.%d.%d.%d", n>>16&255, n>>8&255, n&255), Agent: "Nacos-Java-Client:v1.4.7",
	}, c)
}

// packed makes entries of up to 256 registrations each.
func packed(s *script, from, to int, make func(int) command.Command) []*raft.Log {
	var logs []*raft.Log
	for from < to {
		var commands []command.Command
		for ; from < to && len(commands) < 256; from++ {
			commands = append(commands, fromClient(make(from), from))
		}
		logs = append(logs, s.entry(commands...))
	}
	return logs
}

// fleet is an FSM with n instances.
func fleet(tb testing.TB, n int) (*FSM, *script) {
	tb.Helper()
	f, s := newFSM(tb, Options{}), newScript(tb)
	f.Apply(s.entry(command.FeatureLevel{Level: Level}))
	for at := 0; at < n; at += 1 << 14 {
		f.ApplyBatch(packed(s, at, min(n, at+1<<14), func(i int) command.Command { return benchInstance(i) }))
	}
	return f, s
}

// BenchmarkApply is the cost of one registration in packed entries: of new instances,
// of instances that are there and changed, and of services with many instances.
func BenchmarkApply(b *testing.B) {
	changed := func(n int) command.Command {
		c := benchInstance(n % 10_000)
		c.Spec.Weight = float64(n%7 + 1)
		return c
	}
	large := func(n int) command.Command {
		c := benchInstance(n % 10_000)
		c.Service = key(fmt.Sprintf("large-%d", n%10))
		c.Spec.Weight = float64(n%7 + 1)
		return c
	}
	for name, nth := range map[string]func(int) command.Command{
		"new":                func(n int) command.Command { return benchInstance(n) },
		"changed":            changed,
		"large":              large,
		"new with a webhook": func(n int) command.Command { return benchInstance(n) },
	} {
		b.Run(name, func(b *testing.B) {
			f, s := newFSM(b, Options{}), newScript(b)
			f.Apply(s.entry(command.FeatureLevel{Level: Level}))
			if strings.HasSuffix(name, "webhook") {
				f.Apply(s.entry(subscribeAll))
			}
			f.ApplyBatch(packed(s, 0, 10_000, nth))
			logs := packed(s, 10_000, 10_000+b.N, nth)
			bytes := 0
			for _, l := range logs {
				bytes += len(l.Data)
			}
			b.ReportAllocs()
			b.ResetTimer()
			for _, l := range logs {
				f.ApplyBatch([]*raft.Log{l})
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "registrations/s")
			b.ReportMetric(float64(bytes)/float64(b.N), "logbytes/op")
		})
	}
}

var sizes = []int{10_000, 1_000_000}

// BenchmarkSnapshot writes the state of a fleet.
func BenchmarkSnapshot(b *testing.B) {
	for _, n := range sizes {
		b.Run(fmt.Sprintf("instances=%d", n), func(b *testing.B) {
			f, _ := fleet(b, n)
			b.ResetTimer()
			for b.Loop() {
				b.ReportMetric(float64(len(save(b, f)))/float64(n), "filebytes/instance")
			}
		})
	}
}

// BenchmarkSnapshotCapture is the part of a snapshot during which Apply stands still.
func BenchmarkSnapshotCapture(b *testing.B) {
	for _, n := range sizes {
		b.Run(fmt.Sprintf("instances=%d", n), func(b *testing.B) {
			f, _ := fleet(b, n)
			b.ResetTimer()
			for b.Loop() {
				if _, err := f.Snapshot(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkRestore reads the state of a fleet.
func BenchmarkRestore(b *testing.B) {
	for _, n := range sizes {
		b.Run(fmt.Sprintf("instances=%d", n), func(b *testing.B) {
			f, _ := fleet(b, n)
			file := save(b, f)
			b.ResetTimer()
			for b.Loop() {
				if err := f.Restore(io.NopCloser(bytes.NewReader(file))); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// BenchmarkHeapPerInstance reports the live heap that a fleet keeps, after Apply and
// after a restore.
func BenchmarkHeapPerInstance(b *testing.B) {
	for _, n := range sizes {
		for _, restored := range []bool{false, true} {
			b.Run(fmt.Sprintf("instances=%d/restored=%t", n, restored), func(b *testing.B) {
				for b.Loop() {
					before := liveHeap()
					f, _ := fleet(b, n)
					if restored {
						load(b, f, save(b, f))
					}
					b.ReportMetric(float64(liveHeap()-before)/float64(n), "heapbytes/instance")
					runtime.KeepAlive(f)
				}
			})
		}
	}
}

// BenchmarkHeapWithFullTimeline is the worst case of the heap: every ring, or the whole timeline, is full.
func BenchmarkHeapWithFullTimeline(b *testing.B) {
	for _, n := range []int{10_000, 30_000, 100_000} {
		b.Run(fmt.Sprintf("instances=%d", n), func(b *testing.B) {
			for b.Loop() {
				before := liveHeap()
				f, s := fleet(b, n)
				f.ApplyBatch(packed(s, 0, 60_000, func(i int) command.Command {
					c := benchInstance(i % n)
					c.Spec.Weight = float64(2 + i/n)
					return c
				}))
				b.ReportMetric(float64(liveHeap()-before)/float64(n), "heapbytes/instance")
				runtime.KeepAlive(f)
			}
		})
	}
}

func liveHeap() uint64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}

// BenchmarkService is the cost of one look-up.
func BenchmarkService(b *testing.B) {
	f, _ := fleet(b, 10_000)
	k := key("service-77")
	b.ReportAllocs()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if f.Service(k) == nil {
				b.Error("not there")
			}
		}
	})
}

// BenchmarkApplySessions is the cost of one publish of one instance by a session of its
// own: of new ones, and of sessions that take over what others publish.
func BenchmarkApplySessions(b *testing.B) {
	encoded := func(n int) command.Command {
		r := benchInstance(n % 20_000)
		return command.SessionPublish{Session: session(fmt.Sprintf("%013d_10.0.0.9_40000_n1_7", 1_800_000_000_000+n)), Service: r.Service, Specs: []registry.Spec{r.Spec}}
	}
	f, s := newFSM(b, Options{}), newScript(b)
	f.Apply(s.entry(command.FeatureLevel{Level: Level}))
	logs := packed(s, 0, b.N, encoded)
	b.ReportAllocs()
	b.ResetTimer()
	for _, l := range logs {
		f.ApplyBatch([]*raft.Log{l})
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "publishes/s")
}
