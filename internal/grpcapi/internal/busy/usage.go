package busy

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

const (
	// usageWindow is about the time over which usage is averaged. It spans several periods of a CPU quota.
	usagePeriod, usageWindow = 100 * time.Millisecond, 500 * time.Millisecond
	// A process is short of CPU if it asks for leastDemand of a core and gets at least leastUsage. Below that
	// it causes too little of the shortage for postponed work to help.
	leastDemand, leastUsage = 0.75, 0.1
)

// usage follows how much CPU the process gets and asks for. On crowded cores or under a quota the two differ widely.
type usage struct {
	read         time.Time
	ran, queued  time.Duration // totals at that time
	gets, misses float64       // in cores
	knowsQueue   bool
}

// high reports whether the process has had work for most of the recent past.
func (u *usage) high(s Scheduler, now time.Time) bool {
	if elapsed := now.Sub(u.read); elapsed >= usagePeriod {
		average := func(mean float64, added time.Duration) float64 {
			return mean + (float64(max(added, 0))-mean*float64(elapsed))/float64(max(elapsed, usageWindow))
		}
		ran := s.CPU()
		queued, known := s.Queued()
		*u = usage{now, ran, queued, average(u.gets, ran-u.ran), average(u.misses, queued-u.queued), known}
	}
	return u.gets >= leastUsage && (!u.knowsQueue || u.gets+u.misses >= leastDemand)
}

// Queued implements Scheduler. Only Linux tells.
func (*Runtime) Queued() (total time.Duration, known bool) {
	const threads = "/proc/self/task"
	entries, _ := os.ReadDir(threads) // none on other systems
	for _, thread := range entries {
		var ran, queued int64
		text, _ := os.ReadFile(filepath.Join(threads, thread.Name(), "schedstat")) // the thread may have ended
		if _, err := fmt.Sscan(string(text), &ran, &queued); err == nil && ran > 0 {
			total, known = total+time.Duration(queued), true
		}
	}
	return total, known
}
