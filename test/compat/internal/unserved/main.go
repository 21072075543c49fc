// Command unserved starts a cluster and runs its arguments, the Java program Unserved, with the nodes' addresses.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

func main() {
	binary := flag.String("rollcall", "", "the rollcall `binary`")
	dir := flag.String("dir", "", "a `directory` for data and logs")
	flag.Parse()
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	err := run(ctx, *binary, *dir, flag.Args())
	cancel()
	if err != nil {
		fmt.Println("FAIL:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, binary, dir string, java []string) error {
	c, err := cluster.New(binary, dir)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := c.StartAll(); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, java[0], append(java[1:], c.Servers())...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, os.Stdout, os.Stderr
	return cmd.Run()
}
