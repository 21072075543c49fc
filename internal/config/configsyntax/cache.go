package configsyntax

import (
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"sync"
)

// The memory of a Cache, and of one of its entries and findings without their texts, in bytes.
const maxCached, perEntry, perFinding = 8 << 20, 160, 64

// Cache remembers reports, so that an unchanged text is parsed once. When it is full, random entries leave: jobs go
// through their files in turn, so the oldest would be the next one needed. The zero value is ready, and safe for concurrent use.
type Cache struct {
	mu      sync.Mutex
	reports map[[sha256.Size]byte]Report
	bytes   int
}

// Examine is the function Examine. Only for a text that it must parse does it call within, with the Cost and the work,
// and it returns that error. Users share no entries, so that the speed tells nothing of another's texts. The report is read-only.
func (c *Cache) Examine(user, dataID, kind, content string, within func(bytes int, work func() error) error) (Report, error) {
	hash := sha256.New()
	fmt.Fprintf(hash, "%q%q", user, formatOf(dataID, kind))
	io.WriteString(hash, content)
	key := [sha256.Size]byte(hash.Sum(nil))
	report, found := c.get(key)
	if found {
		return report, nil
	}
	err := within(Cost(dataID, kind, content), func() error {
		report = Examine(dataID, kind, content)
		c.put(key, report)
		return nil
	})
	return report, err
}

func (c *Cache) get(key [sha256.Size]byte) (Report, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	report, found := c.reports[key]
	return report, found
}

func (c *Cache) put(key [sha256.Size]byte, report Report) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, found := c.reports[key]; found {
		return
	}
	if c.reports == nil {
		c.reports = map[[sha256.Size]byte]Report{}
	}
	if report.Err != nil { // it may be a part of a long message
		report.Err.Problem = strings.Clone(report.Err.Problem)
	}
	c.reports[key] = report
	c.bytes += report.bytes()
	for other, kept := range c.reports {
		if c.bytes <= maxCached {
			break
		}
		c.bytes -= kept.bytes()
		delete(c.reports, other)
	}
}

func (r Report) bytes() int {
	n := perEntry
	if r.Err != nil {
		n += perFinding + len(r.Err.Problem)
	}
	for _, f := range r.Findings {
		n += perFinding + len(f.Message)
	}
	return n
}
