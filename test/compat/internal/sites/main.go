// Command sites follows the guide and the runbooks for two linked sites, each with three nodes and accounts. It judges
// by the lists that Java consumers hold. Its arguments are the commands of two agents, for east and for west.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"
)

func main() {
	binary := flag.String("rollcall", "", "the rollcall `binary`")
	dir := flag.String("dir", "", "a `directory` for data and logs")
	rounds := flag.Int("rounds", 10, "how often both sites evacuate at once")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	err := run(ctx, *binary, *dir, *rounds, flag.Args())
	cancel()
	if err != nil {
		fmt.Println("FAIL:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, binary, dir string, rounds int, agents []string) error {
	if len(agents) != 2 || rounds < 1 {
		return errors.New("this needs two agents and at least one round")
	}
	east, err := newSite(binary, dir, "east", "127.1.0")
	if err != nil {
		return err
	}
	defer east.close()
	west, err := newSite(binary, dir, "west", "127.2.0")
	if err != nil {
		return err
	}
	defer west.close()
	w := &world{east: east, west: west}
	east.other = west
	west.other = east
	east.java = agents[0]
	west.java = agents[1]
	for _, step := range []struct {
		name string
		do   func(context.Context) error
	}{
		{"link two clusters", w.link},
		{"evacuate one site, and not the other", w.evacuateInTurn},
		{"evacuate both at once", func(ctx context.Context) error { return w.evacuateAtOnce(ctx, rounds) }},
		{"add a namespace without a restart", w.addNamespace},
		{"keep a mirror while its source has no majority", w.keepMirror},
	} {
		began := time.Now()
		if err := step.do(ctx); err != nil {
			return fmt.Errorf("%s: %w\n--- east\n%s--- west\n%s", step.name, err, east.Logs(15), west.Logs(15))
		}
		fmt.Printf("ok %s (%.0f s)\n", step.name, time.Since(began).Seconds())
	}
	return nil
}

// inOrder stops at the first error.
func inOrder(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}
