package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

const envPrefix = "ROLLCALL_"

func envOr(name, otherwise string) string {
	if v, found := os.LookupEnv(name); found {
		return v
	}
	return otherwise
}

// sourceKey is the annotation of a flag with the place that its value came from.
const sourceKey = "source"

func annotate(f *pflag.Flag, key, value string) {
	if f.Annotations == nil {
		f.Annotations = map[string][]string{}
	}
	f.Annotations[key] = []string{value}
}

func sourceOf(f *pflag.Flag) string {
	if source := f.Annotations[sourceKey]; source != nil {
		return source[0]
	} else if f.Changed {
		return "flag"
	}
	return "default"
}

// isSetting is false for the flags that only the command line can give.
func isSetting(f *pflag.Flag) bool {
	return f != nil && !slices.Contains([]string{"config", "help", "check", "dev", "seed"}, f.Name)
}

// fillIn gives every flag that the command line left alone the value of its environment
// variable or else of its key in the settings file. It reports all bad values joined.
func fillIn(flags *pflag.FlagSet, configFile string) (err error) {
	cli.AcceptForms(flags)
	if name := cli.EnvName("config"); !flags.Changed("config") {
		if configFile, err = input.Path(envOr(name, configFile)); err != nil {
			return fmt.Errorf("environment %s: %w", name, err)
		}
	}
	file, err := readSettings(configFile)
	if err != nil {
		return err
	}
	var bad []error
	set := func(f *pflag.Flag, text, source, named string) {
		if err := f.Value.Set(text); err != nil {
			bad = append(bad, fmt.Errorf("%s%.200q: %w", named, text, err))
		}
		f.Changed = true
		annotate(f, sourceKey, source)
	}
	flags.VisitAll(func(f *pflag.Flag) {
		name := cli.EnvName(f.Name)
		if text, found := os.LookupEnv(name); found && isSetting(f) && !f.Changed {
			set(f, text, name, "environment "+name+"=")
		}
	})
	for _, s := range file.settings {
		f := flags.Lookup(s.key)
		if !isSetting(f) {
			bad = append(bad, fmt.Errorf("%s: unknown key %.80q: %s", file.place(s), s.key, keyAdvice(flags, s.key)))
			continue
		}
		switch section, isSection := f.Value.(structured); {
		case !isSection && s.notText != nil:
			bad = append(bad, fmt.Errorf("--config %s: %s: %w", file.place(s), s.key, s.notText))
		case f.Changed:
		case isSection:
			if err := section.SetYAML(s.value); err != nil {
				bad = append(bad, fmt.Errorf("%s: %s: %w", file.path, s.key, err))
			}
			f.Changed = true
			annotate(f, sourceKey, file.place(s))
		case isListAsName(s):
			bad = append(bad, fmt.Errorf("%s: %s: must be one name, not a list: write the one that the node has been using", file.place(s), s.key))
		case isAmbiguousName(s):
			bad = append(bad, fmt.Errorf("%s: %s: YAML does not read %.80s as text, so it can mean another name: "+
				"look up the one that the node has been using, and put it in quotes", file.place(s), s.key, s.text))
		default:
			set(f, s.text, file.place(s), file.place(s)+": "+s.key+": ")
		}
	}
	if len(bad) > 0 {
		return errors.Join(bad...)
	}
	return errors.Join(checkDataDir(flags.Lookup("data-dir"), file), trimWords(flags))
}

// trimWords cleans the settings that are addresses, ids and keywords; none is free text.
func trimWords(flags *pflag.FlagSet) (err error) {
	flags.VisitAll(func(f *pflag.Flag) {
		text := f.Value.String()
		if f.Value.Type() == "string" && !cli.IsPath(f) && input.Word(text) != text {
			err = errors.Join(err, f.Value.Set(input.Word(text)))
		}
	})
	return err
}

func keyAdvice(flags *pflag.FlagSet, key string) string {
	advice := "keys are named like the flags of rollcall serve"
	letters := strings.NewReplacer("-", "", "_", "", ".", "", " ", "")
	flags.VisitAll(func(f *pflag.Flag) {
		if isSetting(f) && strings.EqualFold(letters.Replace(key), letters.Replace(f.Name)) {
			advice = "write " + f.Name
		}
	})
	return advice
}
