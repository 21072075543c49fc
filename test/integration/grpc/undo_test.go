package grpc

import (
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// A held client leaves a lost node and deregisters. The operator ends the rule before the verdict on its old claim.
func TestStandingDrain_ItsEndDoesNotShowADeregisteredInstance(t *testing.T) {
	inShop(t, 3, func(t *testing.T, s *shop) {
		rule := func(method string) {
			got, err := s.via.Call(method, "/api/v1/standing-drain?select=network=10.0.0.9", "")
			if err != nil || got.Status != http.StatusOK {
				t.Fatalf("%s: %+v, %v", method, got, err)
			}
		}
		lost := s.Followers()[0]
		dial(t, lost).OK("InstanceRequest", grpcclient.InstanceBody("pay", "registerInstance", "10.0.0.9", 80))
		time.Sleep(15 * time.Second)
		rule(http.MethodPut)
		lost.Kill()
		dial(t, s.via).OK("InstanceRequest", grpcclient.InstanceBody("pay", "deregisterInstance", "10.0.0.9", 80))
		rule(http.MethodDelete)
		if s.via.Healthy("pay") > 0 {
			t.Error("the instance is available again")
		}
	})
}
