package main

import (
	"errors"
	"slices"
	"testing"
)

func TestSearch_OnlyANamedRuleCatchesAFault(t *testing.T) {
	const stays, durable = `seed 7 breaks the rule "stays": text` + "\n", `seed 7 breaks the rule "durable": text` + "\n"
	for _, c := range []struct {
		failures map[int]string
		verdict  string
		played   int
	}{
		{nil, "MISSED", 50},
		{map[int]string{51: durable}, "MISSED", 50},
		{map[int]string{3: "panic: nil map", 7: stays}, "MISSED, but seeds [3 7] failed otherwise", 50},
		{map[int]string{3: "panic: nil map", 7: stays + durable, 9: durable}, "caught by seed 7: durable", 7},
	} {
		played := 0
		verdict := search([]string{"harmless", "durable"}, func(seed int) ([]byte, error) {
			played++
			if out, fails := c.failures[seed]; fails {
				return []byte(out), errors.New("exit status 1")
			}
			return nil, nil
		})
		if verdict != c.verdict || played != c.played {
			t.Errorf("%v: %q after %d seeds, want %q after %d", c.failures, verdict, played, c.verdict, c.played)
		}
	}
}

func TestAttempts_TheSimulationComesAfterTheTests(t *testing.T) {
	all := []plant{{name: "both", catches: []string{"a.TestA", "b.TestB"}, rules: []string{"stays"}}, {name: "rule", rules: []string{"stays"}}, {name: "fleet"}}
	for first, want := range map[bool][]string{
		false: {"both a.TestA", "both b.TestB", "both " + simulation, "rule " + simulation},
		true:  {"both a.TestA", "both " + simulation, "rule " + simulation},
	} {
		var got []string
		for _, a := range attemptsOf(all, "", first) {
			got = append(got, a.name+" "+a.test)
		}
		if !slices.Equal(got, want) {
			t.Errorf("first %t: %q, want %q", first, got, want)
		}
	}
}
