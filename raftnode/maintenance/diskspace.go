package maintenance

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

// DiskInterval is how often the disk is measured.
const DiskInterval = 3 * time.Second

// handOverInterval is how often a node with little space looks whether it leads.
const handOverInterval = 100 * time.Millisecond

// DiskOptions make a DiskSpace. All are needed.
type DiskOptions struct {
	Dir string
	// Under MinWrites bytes of free disk clients' writes are refused, under MinLead a
	// leader hands over. 0 switches each off.
	MinWrites, MinLead uint64
	// FreeSpace measures, in bytes.
	FreeSpace func(dir string) (uint64, error)
	// Leads is the term that this node leads, 0 without one.
	Leads func() uint64
	// Roomier is another voter that has room and can lead; false without one.
	Roomier func() (raft.Server, bool)
	// Writable is another voter that would take clients' writes; false without one.
	Writable func() (raft.Server, bool)
	Transfer *Transfer
	Log      hclog.Logger
	// Warn logs a line that repeats itself.
	Warn func(message string, args ...any)
}

// DiskSpace watches the free space of the data directory. Its methods are safe for
// concurrent use.
type DiskSpace struct {
	opts DiskOptions
	free atomic.Uint64
	full atomic.Bool // too full for client writes
	low  atomic.Bool // too full to lead
}

// NewDiskSpace makes a DiskSpace that believes the disk to be empty until it is measured.
func NewDiskSpace(opts DiskOptions) *DiskSpace { return &DiskSpace{opts: opts} }

// Free is the free space that was last measured, in bytes.
func (d *DiskSpace) Free() uint64 { return d.free.Load() }

// RefusesWrites tells whether the disk is too full for clients' writes.
func (d *DiskSpace) RefusesWrites() bool { return d.full.Load() }

// Low tells whether the disk is too full to lead.
func (d *DiskSpace) Low() bool { return d.low.Load() }

// Note takes in one measurement, in bytes.
func (d *DiskSpace) Note(free uint64) {
	d.free.Store(free)
	d.full.Store(free < d.opts.MinWrites)
	d.low.Store(free < d.opts.MinLead)
}

// Run measures every few seconds. A leader that would refuse writes hands over to a voter that would
// take them. It returns when ctx ends.
func (d *DiskSpace) Run(ctx context.Context) {
	tick := time.NewTicker(DiskInterval)
	defer tick.Stop()
	// An attempt holds writes back, so there is at most one for each measurement.
	tried := false
	for d.measure(); ; {
		var again <-chan time.Time
		if !tried && (d.RefusesWrites() || d.Low()) {
			tried, again = d.handOver(ctx), time.After(handOverInterval)
		}
		select {
		case <-ctx.Done():
			return
		case <-again:
		case <-tick.C:
			d.measure()
			tried = false
		}
	}
}

func (d *DiskSpace) measure() {
	free, err := d.opts.FreeSpace(d.opts.Dir)
	if err != nil {
		d.opts.Warn("free disk space is not known", "err", err)
		return
	}
	was := d.RefusesWrites()
	d.Note(free)
	if now := d.RefusesWrites(); now != was {
		d.opts.Log.Warn("free disk space", "bytes", free, "min", d.opts.MinWrites, "writes_refused", now)
	}
}

// handOver reports whether this node leads and has tried to hand over.
func (d *DiskSpace) handOver(ctx context.Context) bool {
	if d.opts.Leads() == 0 {
		return false
	}
	to, found := d.successor()
	if !found {
		d.opts.Warn("disk is nearly full, but no other voter has enough space", "bytes", d.free.Load())
		return false
	}
	d.opts.Log.Warn("disk is nearly full, handing leadership over", "bytes", d.free.Load(), "to", to.ID)
	ctx, cancel := context.WithTimeout(ctx, Wait)
	defer cancel()
	if err := d.opts.Transfer.Hand(ctx, &to); err != nil {
		d.opts.Log.Warn("leadership stays", "err", err)
	}
	return true
}

// successor is a voter that is above a threshold which this node is below. Among nodes that are
// equally full, leadership would only go round.
func (d *DiskSpace) successor() (raft.Server, bool) {
	to, found := d.opts.Writable()
	if !found && d.Low() { // what fails next here is the vote, and with it the process
		return d.opts.Roomier()
	}
	return to, found
}
