package config

import (
	"path"
	"strings"
)

// This file has what the operator's tools share. Apply depends on none of it.

// splitBytes is where Split ends a write, so that a long series shows progress and lets other writes pass.
const splitBytes = 1 << 20

// Split returns ops as one write if they fit into one, and otherwise as several. It is empty without any.
func Split(ops []Op) (writes [][]Op) {
	limit := splitBytes
	if (Write{Ops: ops}).Size() <= MaxWrite {
		limit = MaxWrite
	}
	for len(ops) > 0 {
		n, bytes := 1, ops[0].Size()
		for ; n < min(len(ops), MaxOps) && bytes+ops[n].Size() <= limit; n++ {
			bytes += ops[n].Size()
		}
		writes, ops = append(writes, ops[:n]), ops[n:]
	}
	return writes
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
	return present == nil || present.Gray != op.Gray || present.Value != Value{op.Content, op.EncryptedDataKey, op.over(present, op.Keep)}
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
