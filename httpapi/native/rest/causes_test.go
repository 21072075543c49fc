package rest

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

func TestTranslate_AddsACauseAndKeepsTheCode(t *testing.T) {
	invalid := registry.Invalid("username", "ann", "in any words")
	for _, c := range []struct {
		err         error
		code, cause string
	}{
		{registry.ErrUnsupported.Because("in any words"), apiv1.CodeUnavailable, apiv1.CauseUnsupported},
		{registry.ErrDiskFull, apiv1.CodeUnavailable, string(registry.CauseDiskFull)},
		{registry.ErrUserExists.Because("in other words"), apiv1.CodeExists, ""},
		{outside.RoleKept{Refusal: invalid}, apiv1.CodeInvalid, apiv1.CauseRoleKept},
		{invalid, apiv1.CodeInvalid, ""},
		{anonymous.Use.Advise(auth.ErrUnknownUser, true), apiv1.CodeUnauthenticated, apiv1.CauseAdminLogin},
		{anonymous.ForeignPage.Advise(auth.ErrUnknownUser, true), apiv1.CodeUnauthenticated, ""},
	} {
		if got := Translate(c.err); got.Code != c.code || got.Cause != c.cause {
			t.Errorf("%v: %+v, want %s and %q", c.err, got, c.code, c.cause)
		}
	}
}

func TestTranslate_LeavesTheWordsOfAnUnknownOutcomeToItsCode(t *testing.T) {
	got := Translate(registry.ErrUncertain.Because("outcome unknown: rpc error"))
	if got.Code != apiv1.CodeOutcomeUnknown || got.Message != "not confirmed: rpc error" {
		t.Errorf("got %+v", got)
	}
}
