package configs

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

func TestFailure_WhatCanNeverFitIsRefusedAsInvalid(t *testing.T) {
	err := inflight.New(1<<20, 1<<20).Requests.Take(inflight.Client{}, 2<<20)
	for _, request := range []string{configmsg.TypePublish, configmsg.TypeRemove, configmsg.TypeListen, configmsg.TypeFuzzyWatch} {
		p, outcome := Failure(request, err)
		if body := string(p.Body); outcome != Refused || !strings.Contains(body, `"errorCode":400`) || !strings.Contains(body, "--request-memory") {
			t.Errorf("%s: outcome %d, %s", request, outcome, body)
		}
	}
}
