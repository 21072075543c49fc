package gather

import (
	"context"
	"errors"
	"strings"
	"testing"
)

func TestLeader_SendsJSONUnlessTheQuestionIsRaw(t *testing.T) {
	for q, want := range map[any]string{"ops": `"ops"`, Raw("ops"): "ops", Raw(""): ""} {
		ask := func(_ context.Context, _ string, question []byte) ([]byte, error) {
			if string(question) != want {
				t.Errorf("%#v is sent as %q, want %q", q, question, want)
			}
			return []byte("7"), nil
		}
		if got, err := Leader[int](t.Context(), ask, "topic", q); got != 7 || err != nil {
			t.Errorf("%#v gets %d, %v", q, got, err)
		}
	}
}

func TestLeader_ReturnsNothingWithAnError(t *testing.T) {
	lost := errors.New("lost")
	fail := func(context.Context, string, []byte) ([]byte, error) { return nil, lost }
	if _, err := Leader[int](t.Context(), fail, "topic", 1); err != lost {
		t.Errorf("the error is %v, want that of ask", err)
	}
	garble := func(context.Context, string, []byte) ([]byte, error) { return []byte(`[1,"two"]`), nil }
	if got, err := Leader[[]int](t.Context(), garble, "topic", 1); got != nil || err == nil {
		t.Errorf("a response that is readable only in part gives %v, %v", got, err)
	}
}

func TestAnswer_LabelsAQuestionThatCannotBeRead(t *testing.T) {
	_, err := Answer([]byte("{"), "question about sums", func(n int) int { return n })
	if err == nil || !strings.HasPrefix(err.Error(), "question about sums: ") {
		t.Errorf("the error is %v", err)
	}
}
