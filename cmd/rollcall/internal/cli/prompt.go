package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// AddYes gives cmd the flag --yes, which answers Confirm, ConfirmAtTerminal and ConfirmName.
func AddYes(cmd *cobra.Command) { cmd.Flags().BoolP("yes", "y", false, "do not ask for confirmation") }

// Confirm asks a question and returns an error unless the answer is y or yes.
func (s *Session) Confirm(question string) error {
	return s.confirm(question+" [y/N] ", isYes)
}

func isYes(answer string) bool {
	answer = strings.TrimSpace(answer)
	return strings.EqualFold(answer, "y") || strings.EqualFold(answer, "yes")
}

// ConfirmAtTerminal asks only somebody who can see the question and type, so that scripts need no --yes.
func (s *Session) ConfirmAtTerminal(question string) error {
	if !IsTerminal(s.Cmd.InOrStdin()) || !IsTerminal(s.Cmd.ErrOrStderr()) {
		return nil
	}
	return s.Confirm(question)
}

// ConfirmName shows a warning and returns an error unless the user types name.
func (s *Session) ConfirmName(warning, name string) error {
	s.Note("%s", warning)
	return s.confirm("Type "+name+" to go on: ", func(answer string) bool { return answer == name })
}

func (s *Session) confirm(prompt string, accepts func(string) bool) error {
	yes, noFlag := s.Cmd.Flags().GetBool("yes")
	if yes {
		return nil
	}
	answer, err := s.Ask(prompt)
	switch {
	case err != nil:
		return err
	case accepts(strings.TrimSpace(answer)):
		return nil
	case noFlag == nil:
		return errors.New("not confirmed, nothing was changed (scripts can pass --yes)")
	}
	return errors.New("not confirmed, nothing was changed")
}

// Ask reads one line from standard input; at the end of input it is empty. It blocks until
// then or until the command is interrupted.
func (s *Session) Ask(prompt string) (string, error) {
	resume := s.ticker.Pause()
	defer resume()
	in := s.Cmd.InOrStdin()
	fmt.Fprint(s.Cmd.ErrOrStderr(), output.Escape(prompt))
	if !IsTerminal(in) {
		defer s.Note("") // nothing echoes the newline
	}
	line, err := Interruptible(s.Cmd.Context(), func() ([]byte, error) {
		line, err := s.answers.Next(in)
		if errors.Is(err, input.ErrLine) {
			return nil, Usagef("%w", err)
		} else if err != nil {
			return nil, fmt.Errorf("read standard input: %w", err)
		}
		return []byte(line), nil
	})
	return string(line), err
}

// AskSecret reads one line from standard input, without echo at a terminal.
func (s *Session) AskSecret(prompt string) (string, error) {
	in, ok := s.Cmd.InOrStdin().(*os.File)
	if !ok || !IsTerminal(in) {
		return s.Ask(prompt)
	}
	fd := int(in.Fd())
	state, err := term.GetState(fd)
	if err != nil {
		return "", fmt.Errorf("turn off the echo: %w", err)
	}
	defer term.Restore(fd, state) // an interrupt leaves ReadPassword blocked with the echo off
	defer s.Note("")
	fmt.Fprint(s.Cmd.ErrOrStderr(), output.Escape(prompt))
	secret, err := Interruptible(s.Cmd.Context(), func() ([]byte, error) { return term.ReadPassword(fd) })
	return string(secret), err
}

// IsTerminal reports whether a reader or writer is a terminal.
func IsTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// Interruptible returns the result of read, or the error of ctx if that ends first. A read
// of standard input cannot be cancelled, so its goroutine then ends with the process.
func Interruptible(ctx context.Context, read func() ([]byte, error)) ([]byte, error) {
	var data []byte
	done := make(chan error, 1)
	go func() {
		var err error
		data, err = read()
		done <- err
	}()
	select {
	case err := <-done:
		return data, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
