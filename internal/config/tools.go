package config

import (
	"path"
	"strings"
)

// This file has what the operator's tools share. Apply depends on none of it.

// splitBytes is where Split ends a write, so that a long series shows progress and lets other writes pass.
const splitBytes = 1 << 20

// Load is what something takes of a log entry.
type Load struct{ Ops, Bytes int }

// LoadOf is the load of one operation.
func LoadOf(op Op) Load { return Load{1, op.Size()} }

// Plus is the sum of two loads.
func (l Load) Plus(o Load) Load { return Load{l.Ops + o.Ops, l.Bytes + o.Bytes} }

// Split divides items among log entries, each of which also carries a load beside them. Items that fit into one
// entry get one, so that they take effect together or not at all. The result is empty without items.
func Split[T any](items []T, load func(T) Load, beside Load) (entries [][]T) {
	total, limit := beside, MaxWrite
	for _, item := range items {
		total = total.Plus(load(item))
	}
	if total.Bytes > MaxWrite {
		limit = splitBytes + beside.Bytes
	}
	for len(items) > 0 {
		n, sum := 1, beside.Plus(load(items[0]))
		for ; n < len(items); n++ {
			if sum = sum.Plus(load(items[n])); sum.Ops > MaxOps || sum.Bytes > limit {
				break
			}
		}
		entries, items = append(entries, items[:n]), items[n:]
	}
	return entries
}

// Refusal is the registry.ErrGuardFailed or the *Violation with which Apply would refuse a valid operation on c, or nil.
func (op *Op) Refusal(c *Config) error {
	present := c.Content(op.Gray.Name)
	if err := op.check(present); err != nil {
		return err
	}
	if op.Action == Put && present == nil && op.Gray.Name != "" && c != nil && len(c.Grays) >= MaxGrays {
		return &Violation{Field: "grays", Value: op.Gray.Name, Problem: TooMany, Limit: MaxGrays}
	}
	return nil
}

// Stores is the value that a Put leaves under c.
func (op *Op) Stores(c *Config) Value {
	return Value{op.Content, op.EncryptedDataKey, op.over(c.Content(op.Gray.Name), op.Keep)}
}

// Inhabited reports whether a namespace has a configuration that is not deleted.
func (v *View) Inhabited(namespace string) bool {
	for c := range v.StoredIn(namespace) {
		if c.Live() {
			return true
		}
	}
	return false
}

// Namespaces lists those that are inhabited, in order. It passes over their other keys.
func (v *View) Namespaces() (ids []string) {
	for from, found := "", true; found; {
		found = false
		v.keys.Ascend(&Config{Key: Key{Namespace: from}}, func(c *Config) bool {
			if found = c.Live(); found {
				ids, from = append(ids, c.Key.Namespace), c.Key.Namespace+"\x00"
			}
			return !found
		})
	}
	return ids
}

// Changes reports whether an operation would leave anything but one more entry in the history of c. One
// whose condition fails counts as a change, so that Apply gets to refuse it.
func (op *Op) Changes(c *Config) bool {
	present := c.Content(op.Gray.Name)
	switch {
	case op.check(present) != nil:
		return true
	case op.Action == Purge:
		return c != nil
	case op.Action == Delete:
		return present != nil || op.Gray.Name == "" && c.Live()
	}
	return present == nil || present.Gray != op.Gray || present.Value != op.Stores(c)
}

// Encrypted reports whether Nacos' encryption plug-in, which runs in the clients, handles a dataId.
func Encrypted(dataID string) bool {
	return strings.HasPrefix(dataID, "cipher-") && dataID != "cipher-"
}

// TypeOfWord is the type that a word or a file extension stands for, "" for none.
func TypeOfWord(word string) string {
	switch word = strings.ToLower(word); word {
	case "yml":
		return "yaml"
	case "htm":
		return "html"
	case "txt":
		return TypeText
	case TypeOf(word):
		return word
	}
	return ""
}

// TypeOfName is the type that the extension of a dataId stands for, "" for none.
func TypeOfName(dataID string) string { return TypeOfWord(strings.TrimPrefix(path.Ext(dataID), ".")) }

// Stem is a dataId in lower case, without an extension that Spring may have added.
func Stem(dataID string) string {
	dataID = strings.ToLower(dataID)
	for _, extension := range []string{".properties", ".yaml", ".yml", ".json", ".xml", ".toml"} {
		if name, found := strings.CutSuffix(dataID, extension); found {
			return name
		}
	}
	return dataID
}
