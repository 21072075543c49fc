package main

import (
	"net/url"
	"strings"
	"testing"
)

func TestHealth_SuggestsTheDefaultPortOnlyWhereNoneWasGiven(t *testing.T) {
	for addr, want := range map[string]string{
		"http://n1":      "--addr n1:8848",
		"http://[::1]":   "--addr [::1]:8848",
		"http://n1:8849": "running there?",
		"https://n1":     "running there?",
	} {
		u, err := url.Parse(addr)
		if err != nil {
			t.Fatal(err)
		}
		if got := unreachedHint(u); !strings.HasSuffix(got, want) {
			t.Errorf("%s: %q does not end with %q", addr, got, want)
		}
	}
}
