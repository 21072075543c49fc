package powercut

import (
	"bytes"
	"maps"
	"path"
	"slices"
	"strings"
)

// sector is the number of bytes that a disk writes whole or not at all.
const sector = 512

// content is a version of a file or directory.
type content struct {
	data    []byte // may be longer than size: sectors can reach the disk before the size does
	size    int
	entries map[string]*inode // nil for a file
}

// inode is a file or directory as the process sees it, and as far as it is synced.
type inode struct{ cached, durable content }

func newDirectory() *inode {
	return &inode{content{entries: map[string]*inode{}}, content{entries: map[string]*inode{}}}
}

// change is what reaches the disk atomically: a sector, a size, or one operation on a directory.
type change struct {
	op    int // the number of the op that made it
	inode *inode
	apply func(*content)
}

// disk promises only what POSIX does: a sync of a file covers its data and size, a sync of a
// directory covers its entries, and any subset of the other changes may be lost.
type disk struct {
	root     *inode
	unsynced []change
	op       int // the number of the op that runs
}

func (d *disk) run(op Op) {
	dir, name := d.lookup(path.Dir(op.Path)), path.Base(op.Path)
	target := d.lookup(op.Path)
	switch op.Kind {
	case Create:
		if target == nil {
			d.link(dir, name, &inode{})
		}
	case Mkdir:
		d.link(dir, name, newDirectory())
	case Link:
		d.link(d.lookup(path.Dir(op.To)), path.Base(op.To), target)
	case Remove:
		d.change(dir, func(c *content) { delete(c.entries, name) })
	case Rename:
		d.change(dir, func(c *content) { delete(c.entries, name); c.entries[path.Base(op.To)] = target })
	case Truncate:
		d.change(target, func(c *content) { c.data, c.size = c.data[:min(len(c.data), op.Offset)], op.Offset })
	case Write:
		d.write(target, op.Offset, op.Data)
	case Append:
		d.write(target, target.cached.size, op.Data)
	case Sync:
		d.sync(target, d.op-op.Overlap)
	}
	d.op++
}

func (d *disk) lookup(name string) *inode {
	at := d.root
	for part := range strings.SplitSeq(name, "/") {
		if at != nil && part != "." {
			at = at.cached.entries[part]
		}
	}
	return at
}

func (d *disk) change(n *inode, apply func(*content)) {
	apply(&n.cached)
	d.unsynced = append(d.unsynced, change{d.op, n, apply})
}

func (d *disk) link(dir *inode, name string, n *inode) {
	d.change(dir, func(c *content) { c.entries[name] = n })
}

func (d *disk) write(file *inode, offset int, data string) {
	end := offset + len(data)
	if end > file.cached.size {
		d.change(file, func(c *content) { c.size = end })
	}
	for at := offset - offset%sector; at < end; at += sector {
		old := file.cached.bytes(at, at+sector)
		written := bytes.Clone(old)
		copy(written[max(0, offset-at):], data[max(0, at-offset):])
		if !bytes.Equal(old, written) {
			d.change(file, func(c *content) { copy(c.bytes(at, at+sector), written) })
		}
	}
}

// bytes returns a range of the data, which it first extends with zeros if needed.
func (c *content) bytes(from, to int) []byte {
	c.data = append(c.data, make([]byte, max(0, to-len(c.data)))...)
	return c.data[from:to]
}

func (d *disk) sync(n *inode, before int) {
	covered := func(c change) bool { return c.inode == n && c.op < before }
	for _, c := range d.unsynced {
		if covered(c) {
			c.apply(&n.durable)
		}
	}
	d.unsynced = slices.DeleteFunc(d.unsynced, covered)
}

// image returns what is on the disk if the unsynced changes that survives selects have reached it.
func (d *disk) image(survives selection) Image {
	image := Image{}
	var visit func(name string, n *inode)
	visit = func(name string, n *inode) {
		c := content{bytes.Clone(n.durable.data), n.durable.size, maps.Clone(n.durable.entries)}
		for i, change := range d.unsynced {
			if change.inode == n && survives(i) {
				change.apply(&c)
			}
		}
		if c.entries == nil {
			image[name] = string(c.bytes(0, c.size))
			return
		}
		image[name+"/"] = ""
		for entry, child := range c.entries {
			visit(path.Join(name, entry), child)
		}
	}
	visit(".", d.root)
	return image
}
