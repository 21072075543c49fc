// Package releases opens what earlier releases have stored.
//
// Each release has run as one node and as three. testdata/VERSION.tar.zst has these files of both runs:
//
//	SIZE/killed/nN    the data directories after kill -9, each with a snapshot and a log behind it
//	SIZE/stopped/nN   the same after another start and a clean stop
//	SIZE/backup       from 0.2.0 on; that of three nodes is encrypted from 0.3.0 on
//	SIZE/backup-key   the age key of an encrypted backup
//	SIZE/facts.json   see the type facts
//
// testdata/VERSION-SIZE.txt has what the release itself answered. If a test fails, correct the code and never these files.
// TestRecord adds a release.
package releases

import (
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }
