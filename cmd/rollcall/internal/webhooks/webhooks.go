// Package webhooks is the command that shows and tests webhooks.
package webhooks

import "github.com/spf13/cobra"

// Command is rollcall webhooks.
func Command() *cobra.Command { return &cobra.Command{Use: "webhooks", Hidden: true} }
