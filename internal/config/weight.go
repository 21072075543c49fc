package config

import "cmp"

// What a key and a version weigh beside their texts, in bytes.
const keyBytes, versionBytes = 200, 470

// Weight estimates the memory of configurations, in bytes. A text that several versions of a key have
// counts once.
type Weight struct {
	// Contents is what clients are served, and History all the rest.
	Contents, History int64
	// Spare is the part of History that can go: all but the previous contents.
	Spare int64
}

// Total is the weight of contents and history.
func (w Weight) Total() int64 { return w.Contents + w.History }

// Needed is what no trimming frees.
func (w Weight) Needed() int64 { return w.Total() - w.Spare }

// Plus is the sum of two weights.
func (w Weight) Plus(o Weight) Weight {
	return Weight{w.Contents + o.Contents, w.History + o.History, w.Spare + o.Spare}
}

// Minus is the difference of two weights.
func (w Weight) Minus(o Weight) Weight { return w.Plus(Weight{-o.Contents, -o.History, -o.Spare}) }

// Weight is that of a key with all its versions.
func (c *Config) Weight() Weight {
	if c == nil {
		return Weight{}
	}
	return c.weight
}

// Unshared is what a key weighs on a member from before command.LevelHistory, which holds a copy of each equal text.
func (c *Config) Unshared() int64 {
	if c == nil {
		return 0
	}
	return c.unshared
}

// LargestFirst orders keys by their whole weight.
func LargestFirst(a, b *Config) int {
	return cmp.Or(cmp.Compare(b.weight.Total(), a.weight.Total()), a.Key.Compare(b.Key))
}

// Weight is that of the key alone.
func (k Key) Weight() int64 { return keyBytes + int64(len(k.Namespace)+len(k.Group)+len(k.DataID)) }

// Weight is that of a version, apart from its content if another one has that too.
func (v *Version) Weight(shared bool) int64 {
	bytes := v.Size() + len(v.Reason) + len(v.Cause.Gray)
	if shared {
		bytes -= len(v.Content)
	}
	return versionBytes + allocated(bytes)
}

// MostWeight bounds what a write adds, apart from attributes that it keeps. It is 0 without a Put.
func (w Write) MostWeight() (bytes int64) {
	for i := range w.Ops {
		if op := &w.Ops[i]; op.Action == Put {
			bytes += keyBytes + versionBytes + allocated(op.Size()+len(w.Reason)+len("properties"))
		}
	}
	return bytes
}

// allocated allows for the size classes of the allocator.
func allocated(bytes int) int64 { return int64(bytes + bytes/16) }

// weigh charges a shared text to the version that stays longest.
func (c *Config) weigh() {
	var byRole [roles]int64
	parts, counted := c.parts(), make(map[string]*Version, len(c.Versions))
	for role := range roles {
		for i, v := range c.Versions {
			if parts[i].role != role {
				continue
			}
			twin := counted[v.MD5]
			byRole[role] += v.Weight(twin != nil && twin.sameText(v))
			counted[v.MD5] = v
			c.unshared += v.Weight(false)
		}
	}
	if c.unshared += c.Key.Weight(); c.Live() {
		byRole[served] += c.Key.Weight()
	} else {
		byRole[kept] += c.Key.Weight()
	}
	free := byRole[spare] + byRole[spareEqual]
	c.weight, c.hasSpareEquals = Weight{byRole[served], byRole[kept] + free, free}, byRole[spareEqual] > 0
}
