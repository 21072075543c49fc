package proofs

import (
	"context"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// Java 3.2 gets a clear 501 for locks, prompts and skills, and keeps its connection. The checks are in Unserved.java.
func TestUnserved(t *testing.T) {
	java := strings.Fields(commandOf(t, "unserved"))
	c := startCluster(t)
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	program := exec.CommandContext(ctx, java[0], append(java[1:], c.Servers())...)
	program.Dir = c.Dir
	program.Stdout = t.Output()
	program.Stderr = t.Output()
	must(t, program.Run())
}
