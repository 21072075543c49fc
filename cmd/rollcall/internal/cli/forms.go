package cli

import (
	"bytes"
	"encoding/csv"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

// addressLists are the names of values, in the usage of a flag, whose items hold no spaces.
var addressLists = []string{"addresses", "networks", "ip:port", "host:port"}

// AcceptForms makes each flag accept the spellings of package input. A flag's type selects them;
// for strings and lists also the `name` of the value in its usage. Calling it again does nothing.
func AcceptForms(flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		switch f.Value.(type) {
		case *formValue, formList:
			return
		}
		clean := cleanerOf(f)
		if clean == nil {
			return
		}
		value := &formValue{Value: f.Value, clean: clean}
		if list, ok := f.Value.(pflag.SliceValue); ok {
			f.Value = formList{value, list}
		} else {
			f.Value = value
		}
		// The help leaves out a zero default, which it recognizes in these spellings only.
		if kind := f.Value.Type(); kind == "duration" && f.DefValue == "0s" || kind == "stringSlice" && f.DefValue == "[]" {
			f.DefValue = ""
		}
	})
}

func acceptFormsBelow(cmd *cobra.Command) {
	AcceptForms(cmd.Flags())
	AcceptForms(cmd.PersistentFlags())
	for _, sub := range cmd.Commands() {
		acceptFormsBelow(sub)
	}
}

// IsPath reports whether a flag names a file or a directory.
func IsPath(f *pflag.Flag) bool {
	name, _ := pflag.UnquoteUsage(f)
	last := f.Name[strings.LastIndex(f.Name, "-")+1:]
	return f.Value.Type() == "string" && (name == "file" || name == "directory" || last == "file" || last == "dir")
}

// cleanerOf returns what turns typed text into the spelling that pflag reads, or nil.
func cleanerOf(f *pflag.Flag) func(string) (string, error) {
	name, _ := pflag.UnquoteUsage(f)
	switch kind := f.Value.Type(); kind {
	case "bool":
		return func(text string) (string, error) { on, err := input.Bool(text); return strconv.FormatBool(on), err }
	case "duration":
		return func(text string) (string, error) { d, err := input.Duration(text); return d.String(), err }
	case "int", "int8", "int16", "int32", "int64", "uint", "uint8", "uint16", "uint32", "uint64":
		return input.Integer
	case "float32", "float64":
		return func(text string) (string, error) {
			n, err := input.Number(text)
			return strconv.FormatFloat(n, 'g', -1, 64), err
		}
	case "stringSlice":
		return listCleaner(f, name)
	case "string":
		return textCleaner(f, name)
	case "format":
		return withoutCR
	}
	return nil
}

func listCleaner(f *pflag.Flag, name string) func(string) (string, error) {
	split := input.List
	if slices.Contains(addressLists, name) {
		split = input.Addresses
	}
	return func(text string) (string, error) {
		items := split(text)
		switch {
		case len(items) == 0 && input.Word(text) != "": // unset shell variables; an empty list often means all
			return "", errors.New("holds separators and no item")
		case f.Name == "namespace" && emptyItem.MatchString(text): // Nacos' id of public; the command says so
			items = append(items, "")
		}
		return asCSV(items)
	}
}

var emptyItem = regexp.MustCompile(`^\s*,|,\s*(,|$)`)

func textCleaner(f *pflag.Flag, name string) func(string) (string, error) {
	switch {
	case IsPath(f):
		return input.Path
	case name == "names":
		return func(text string) (string, error) { return strings.Join(input.List(text), ","), nil }
	case name == "time": // a time, or a duration before now
		return func(text string) (string, error) {
			if d, err := input.Duration(text); err == nil {
				return d.String(), nil
			}
			return input.Word(text), nil
		}
	}
	return withoutCR
}

// withoutCR removes what a script with CRLF line ends leaves on its last word. Spaces may be meant.
func withoutCR(text string) (string, error) { return strings.TrimSuffix(text, "\r"), nil }

func asCSV(items []string) (string, error) {
	var b bytes.Buffer
	err := csv.NewWriter(&b).WriteAll([][]string{items})
	return strings.TrimSuffix(b.String(), "\n"), err
}

// formValue is a flag's value that cleans what it is set to.
type formValue struct {
	pflag.Value
	clean func(string) (string, error)
}

func (v *formValue) Set(text string) error {
	cleaned, err := v.clean(text)
	if err != nil {
		return err
	}
	err = v.Value.Set(cleaned)
	if err != nil && strings.Contains(v.Type(), "int") { // clean has found a whole number
		return errors.New("is negative or too large")
	}
	return err
}

// formList is a formValue that stays a list for pflag and cobra.
type formList struct {
	*formValue
	pflag.SliceValue
}
