//go:build powercut

package powercut

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/raftnode/store"
)

var scriptDir = flag.String("script-dir", "", "run the script in this `directory`; set for the recorded child")

const stateMark = "state: "

// After a power cut the stores hold exactly what they held before or after the interrupted call,
// and go on working.
func TestStore_EveryCallIsAtomicAndDurable(t *testing.T) {
	for backend, other := range map[store.Backend]store.Backend{store.WAL: store.Bolt, store.Bolt: store.WAL} {
		t.Run(string(backend), func(t *testing.T) {
			if *scriptDir != "" {
				runScript(t, &folder{dir: *scriptDir, backend: backend}, other)
				return
			}
			r := newRecording(t)
			r.run(t, os.Args[0], "-test.run", t.Name(), "-script-dir", filepath.Join(r.root, dataDir))
			ops := r.ops(t, func(output string) bool { return strings.HasPrefix(output, stateMark) })
			check := storeChecker(ops, backend)
			if check.everyCut(t, ops); t.Failed() {
				return
			}
			for _, pattern := range synced[backend] {
				check.noticesWithout(t, ops, filepath.Join(dataDir, pattern))
			}
		})
	}
}

// synced are the paths without whose syncs the check must fail.
var synced = map[store.Backend][]string{
	store.Bolt: {"raft.db"},
	store.WAL: {
		"../..", "..", ".", "node.json*", "raft.db", "wal", "wal/*",
		"snapshots", "snapshots/*", "snapshots/*/meta.json", "snapshots/*/state.bin",
	},
}

// runScript makes the calls that Raft makes on a founder, a follower and a voter. It acknowledges
// each by printing the state.
func runScript(t *testing.T, f *folder, other store.Backend) {
	done := func(err error) {
		t.Helper()
		must(t, err)
		state, err := f.state()
		must(t, err)
		fmt.Print(stateMark + state)
	}
	done(f.open())
	done(f.keeper.Persist())
	done(f.Stable.SetUint64([]byte("CurrentTerm"), 1))
	done(f.append(1, 1, 80))
	done(f.keeper.SetCluster("cluster"))
	for term := uint64(2); term <= 4; term++ {
		done(f.Stable.SetUint64([]byte("CurrentTerm"), term))
		done(f.Stable.SetUint64([]byte("LastVoteTerm"), term))
		done(f.Stable.Set([]byte("LastVoteCand"), fmt.Appendf(nil, "n%d:7848", term)))
		for _, size := range []int{1, 475, 3000, 130} { // the third fills a segment
			done(f.append(f.last()+1, 3, size))
		}
		done(f.Log.DeleteRange(f.last()-3, f.last())) // a conflict with the leader, across two segments
		done(f.append(f.last()+1, 2, 700))
		done(f.snapshot(f.last() - 1)) // the third removes the first
		done(f.Log.DeleteRange(1, f.last()-3))
		done(errors.Join(f.Close(), f.open()))
	}
	done(f.convert(other))
	done(f.append(f.last()+1, 2, 60))
	done(f.convert(f.backend))
	done(f.snapshot(100)) // from the leader
	done(f.append(101, 2, 60))
	done(f.snapshot(102)) // as members recover does
	done(f.Log.DeleteRange(1, 102))
	done(f.convert(other))
	must(t, f.Close())
}

func storeChecker(ops []Op, backend store.Backend) checker {
	var states []string
	for _, op := range ops {
		if op.Kind == Output {
			states = append(states, strings.TrimPrefix(op.Data, stateMark))
		}
	}
	return func(dir string, acknowledged int) error {
		before, after := states[max(0, acknowledged-1)], states[min(acknowledged, len(states)-1)]
		f := &folder{dir: dir, backend: backend}
		if err := f.open(); err != nil {
			return err
		}
		defer func() { f.Close() }()
		if got, err := f.state(); err != nil || got != before && got != after {
			return fmt.Errorf("found %s (%v)\nwant  %s\nor    %s", got, err, before, after)
		}
		return goesOn(f)
	}
}

// goesOn checks that what the power cut left behind disturbs neither an append nor a later
// compaction of the whole log.
func goesOn(f *folder) error {
	next := f.last() + 1
	for _, step := range []func() error{
		func() error { return f.append(next, 1, 40) },
		func() error { return errors.Join(f.snapshot(next), f.Log.DeleteRange(1, next)) },
	} {
		if err := step(); err != nil {
			return err
		}
		want, err := f.state()
		if err := errors.Join(err, f.Close(), f.open()); err != nil {
			return fmt.Errorf("a later start: %w", err)
		}
		if got, err := f.state(); err != nil || got != want {
			return fmt.Errorf("a later start found %s (%v), want %s", got, err, want)
		}
	}
	return nil
}
