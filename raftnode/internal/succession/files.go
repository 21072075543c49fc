package succession

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

// Files in the data directory. Each names the cluster that it is about, so a recovery voids older ones.
const (
	replacedFile  = "replaced"
	recoveredFile = "recovered"
)

// replacement marks a member of a cluster that a recovery has replaced.
type replacement struct {
	Cluster string `json:"cluster"`
	By      string `json:"by"`
}

// trial marks a recovered node that has not served yet.
type trial struct {
	// Clusters are the ids that recoveries have chosen. After an interrupted one, the node still has the one before.
	Clusters []string `json:"clusters"`
	// Addresses are those of the members that the recovery dropped.
	Addresses []string `json:"addresses"`
	// Rival is set once a cluster with a leader was found.
	Rival *rival `json:"rival,omitempty"`
}

// rivalOf is the rival that was found while the node had this cluster id. A later recovery gets a new trial.
func (t *trial) rivalOf(cluster string) *rival {
	if t.Rival == nil || t.Rival.Of != cluster {
		return nil
	}
	return t.Rival
}

// rival is a related cluster that has a leader, as one of its members said.
type rival struct {
	Of      string `json:"of"`
	Cluster string `json:"cluster"`
	Member  string `json:"member"`
	Leader  string `json:"leader"`
}

// Begin chooses the id of the cluster that a recovery makes of a member of old, and notes in dir which
// addresses the node must ask at its first start. It may be repeated: an interrupted recovery has
// dropped the members already, so earlier addresses stay.
func Begin(dir, old string, dropped []string) (cluster string, err error) {
	var open trial
	var ended replacement
	if err := errors.Join(load(dir, recoveredFile, &open), load(dir, replacedFile, &ended)); err != nil {
		return "", err
	}
	if ended.Cluster == old {
		old = ended.By
	}
	cluster = successorOf(old)
	open.Clusters, open.Addresses = append(open.Clusters, cluster), union(open.Addresses, dropped)
	return cluster, save(dir, recoveredFile, open)
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// load leaves into as it is when there is no file.
func load(dir, name string, into any) error {
	path := filepath.Join(dir, name)
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = json.Unmarshal(b, into)
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}

func save(dir, name string, content any) error {
	path := filepath.Join(dir, name)
	b, err := json.Marshal(content)
	if err == nil {
		err = errors.Join(atomicfile.WriteBytes(path, 0o600, append(b, '\n')), atomicfile.SyncDir(dir))
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

func remove(dir, name string) error {
	return errors.Join(os.Remove(filepath.Join(dir, name)), atomicfile.SyncDir(dir))
}
