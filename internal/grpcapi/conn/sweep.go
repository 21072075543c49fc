package conn

import (
	"context"
	"sync"
	"time"
)

const (
	// examineEvery is how many sweeps there are to one look at all connections.
	examineEvery = 4
	// longPause is the shortest pause of this process after which clients may have given up on it.
	// Their health checks and calls time out after 3 s.
	longPause = 2 * time.Second
)

// Resumed is when this process last went on after a long pause, the zero time if it had none.
func (t *Table) Resumed() time.Time { return t.pauses.Resumed(time.Now()) }

// Run looks after pushes that wait, acknowledgements, silent clients and those that do not read
// until ctx ends, and returns its error.
func (t *Table) Run(ctx context.Context) error {
	var helpers sync.WaitGroup
	defer helpers.Wait()
	helpers.Go(func() { t.holds.run(ctx) })
	helpers.Go(func() { t.briefly.run(ctx) })
	helpers.Go(func() { t.postponed.run(ctx) })
	helpers.Go(func() { t.budget.Run(ctx) })
	ticker := time.NewTicker(t.opts.SweepInterval)
	defer ticker.Stop()
	var excused time.Time // the end of the last pause that clients were given time for
	t.pauses.Tick(time.Now(), t.opts.SweepInterval)
	for round := 0; ; round++ {
		select {
		case <-ticker.C:
			now := time.Now()
			t.pauses.Tick(now, t.opts.SweepInterval)
			if resumed := t.pauses.Resumed(now); resumed.After(excused) {
				excused = resumed
				t.excuse(now)
			}
			t.tick(now)
			if round%examineEvery == 0 {
				t.examine(now)
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// excuse gives every client its time anew after this process stood still: their answers
// may be here and not read.
func (t *Table) excuse(now time.Time) {
	for _, c := range t.open() {
		excuse(c, now)
	}
}

// open are all connections, those that have not told who they are too.
func (t *Table) open() []*Conn {
	t.mu.RLock()
	defer t.mu.RUnlock()
	all := make([]*Conn, 0, len(t.conns))
	for c := range t.conns {
		all = append(all, c)
	}
	return all
}

// tick looks at the connections for which time decides something.
func (t *Table) tick(now time.Time) {
	t.watchMu.Lock()
	watched := make([]*Conn, 0, len(t.watched))
	for c := range t.watched {
		watched = append(watched, c)
		delete(t.watched, c) // one that has more to come is put back
	}
	t.watchMu.Unlock()
	for _, c := range watched {
		if c.tick(now) {
			t.watch(c)
		}
	}
}

// examine looks at all connections.
func (t *Table) examine(now time.Time) {
	accountsChanged := t.accounts.lastChange(t.opts.State, now)
	for _, c := range t.open() {
		why := c.examine(now)
		if why == "" && !c.grants.hold() {
			why = Revoked
		}
		if why == "" && t.hoards(c, now) {
			why = Blocked
		}
		if why != "" {
			t.opts.Logger.Info("connection ended by this node", "connection", c.id, "reason", string(why))
			c.Close(why)
			continue
		}
		c.redo(now, accountsChanged)
	}
}

// CloseAll ends all connections for a reason, perSecond of them a second, so that their
// clients come to the other nodes one after another. It waits until they are closed, or
// until ctx ends; then it closes the rest at once.
func (t *Table) CloseAll(ctx context.Context, why Reason, perSecond int) {
	const wave = 50 * time.Millisecond
	size := max(1, perSecond*int(wave/time.Millisecond)/1000)
	ticker := time.NewTicker(wave)
	defer ticker.Stop()
	all := t.All()
	for i, c := range all {
		if i > 0 && i%size == 0 {
			select {
			case <-ticker.C:
			case <-ctx.Done():
				size = len(all)
			}
		}
		c.Close(why)
	}
}
