package powercut

import (
	"hash/maphash"
	"io/fs"
	"iter"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Image is a directory tree: contents by relative path. Paths of directories end with a slash.
type Image map[string]string

// ReadImage reads a real directory.
func ReadImage(root string) (Image, error) {
	image := Image{}
	return image, fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			image[name+"/"] = ""
			return err
		}
		data, err := os.ReadFile(filepath.Join(root, name))
		image[name] = string(data)
		return err
	})
}

// Write creates the tree in the empty directory root.
func (m Image) Write(root string) (err error) {
	for _, name := range slices.Sorted(maps.Keys(m)) {
		if strings.HasSuffix(name, "/") {
			err = os.MkdirAll(filepath.Join(root, name), 0o700)
		} else {
			err = os.WriteFile(filepath.Join(root, name), []byte(m[name]), 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (m Image) hash(seed maphash.Seed) (sum uint64) {
	for name, data := range m {
		sum += maphash.Comparable(seed, [2]string{name, data})
	}
	return sum
}

// Final is the directory after all ops, without a power cut.
func Final(ops []Op) Image {
	d := disk{root: newDirectory()}
	for _, op := range ops {
		d.run(op)
	}
	return d.image(everything)
}

// Cut is one outcome of a power cut.
type Cut struct {
	// After is the number of the last op before the cut; Outputs counts the Output ops up to it.
	After, Outputs int
	Image          Image
}

// Cuts replays ops on an empty directory and cuts the power after each. It tries every subset of
// the unsynced changes if there are at most tries subsets. Otherwise it tries none, all, and
// pseudo-random subsets up to that number. Between two outputs it yields each image once.
func Cuts(ops []Op, tries int) iter.Seq[Cut] {
	return func(yield func(Cut) bool) {
		d, outputs := disk{root: newDirectory()}, 0
		seen, seed := map[uint64]bool{}, maphash.MakeSeed()
		for i, op := range ops {
			if d.run(op); op.Kind == Output {
				outputs++
				clear(seen)
			}
			for _, survives := range d.selections(tries) {
				image := d.image(survives)
				hash := image.hash(seed)
				if !seen[hash] && !yield(Cut{i, outputs, image}) {
					return
				}
				seen[hash] = true
			}
		}
	}
}

// selection tells whether the unsynced change with a number has reached the disk.
type selection func(change int) bool

func everything(int) bool { return true }
func nothing(int) bool    { return false }

func (d *disk) selections(tries int) (all []selection) {
	if n := len(d.unsynced); n < 31 && 1<<n <= tries {
		for subset := range 1 << n {
			all = append(all, func(i int) bool { return subset>>i&1 == 1 })
		}
		return all
	}
	random := rand.New(rand.NewPCG(uint64(d.op), 0))
	for all = append(all, nothing, everything); len(all) < tries; {
		all = append(all, d.randomSelection(random))
	}
	return all
}

func (d *disk) randomSelection(random *rand.Rand) selection {
	n := len(d.unsynced)
	pivot, order := random.IntN(n), random.Perm(n)
	shapes := []selection{
		func(i int) bool { return i <= pivot },                               // torn in order
		func(i int) bool { return i >= pivot },                               // later changes overtook
		func(i int) bool { return i != pivot },                               // one change is lost
		func(i int) bool { return d.unsynced[i].op != d.unsynced[pivot].op }, // one call is lost
		func(i int) bool { return order[i] <= pivot },                        // any mix
	}
	return shapes[random.IntN(len(shapes))]
}
