// Overlay writes the overlay for exact replay into a directory, and prints the value for `go test -overlay`.
// It exits with 1, and says why, if the overlay does not fit the installed Go.
package main

import (
	"fmt"
	"os"

	"github.com/rollcall-io/rollcall/internal/testkit/replay"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: overlay DIR")
		os.Exit(2)
	}
	if err := write(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func write(dir string) error {
	overlay, err := replay.NewOverlay(dir)
	if err != nil {
		return err
	}
	path, err := overlay.Write(dir)
	if err != nil {
		return err
	}
	fmt.Println(path)
	return nil
}
