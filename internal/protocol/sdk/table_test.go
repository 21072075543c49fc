package sdk

import (
	"strings"
	"testing"
)

func TestTable_NoRowHidesALaterOne(t *testing.T) {
	for _, row := range table {
		for _, agent := range []string{row.agent, strings.ToLower(row.agent)} {
			if Of(agent) != row {
				t.Errorf("%s gets the row of %q", agent, Of(agent).agent)
			}
		}
	}
}

func TestTable_NoRowContradictsItself(t *testing.T) {
	for _, row := range table {
		if row.RedoesInRounds && (row.Redo != 0 || row.SeesTypedFailures) {
			t.Errorf("%s has rounds, but also a timer or typed failures", row.agent)
		}
		if (row.SlowRedo || row.ConnectsTwice) && row.Redo == 0 {
			t.Errorf("%s lacks the redo period from which its waits are derived", row.agent)
		}
		if row.Redo > Unknown.Redo {
			t.Errorf("%s has a longer redo than an unknown client is allowed", row.agent)
		}
	}
}

func TestLabel(t *testing.T) {
	for agent, want := range map[string]string{
		"Nacos-Java-Client:v1.0.0": "java 1.x", "Nacos-Python-Client:v2.0.0": "python 2.x", "Nacos-Rust-Client:0.4": "rust",
		"nacos-nodejs-client:V2.6": "node 2.x", "Nacos-C-Client:v1.1": "cpp 1.x", "Nacos-CSharp-Client": "csharp",
		"rollcall-go:v1.1.0": "other 1.x", "rollcall-bench": "other", "Nacos": "other",
	} {
		if Label(agent) != want {
			t.Errorf("%s: %q, want %q", agent, Label(agent), want)
		}
	}
}
