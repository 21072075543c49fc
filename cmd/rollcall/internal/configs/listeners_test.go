package configs

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestMissed_GivesEachListenerOneLine(t *testing.T) {
	behind := apiv1.ConfigRollout{Total: 1, Listeners: []apiv1.ConfigListener{{Address: "a\nb", Node: "n1", MD5: "0\nAll up to date."}}}
	err := missed([]arrival{{rollout: behind}}, time.Second)
	if err == nil || strings.Count(err.Error(), "\n") != 1 || !strings.Contains(err.Error(), `md5 0\nAll`) {
		t.Errorf("got %q", err)
	}
}
