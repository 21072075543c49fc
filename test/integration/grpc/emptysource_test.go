package grpc

import (
	"testing"
	"time"
)

// After a restart a node no longer knows the values of a removed instance, so a rule's wait includes its service.
func TestFallback_AnEmptyBorrowedListFailsOnlyTheRuleThatEmptiedIt(t *testing.T) {
	for emptiedBy, done := range map[string]bool{
		"DELETE /instance?namespace=dev&service=shop&ip=10.0.1.1&port=80": true,
		"PUT /standing-drain?namespace=dev&select=network=10.0.1.1":       false,
	} {
		inShop(t, 1, func(t *testing.T, s *shop) {
			s.fallBack()
			s.change("DELETE /instance?service=shop&ip=10.0.0.1&port=80", "")
			s.via.MustRegister("shop", "10.0.2.1", 80, lastingMetadata, "namespaceId=dev", "enabled=false") // keeps the service
			s.change(emptiedBy, "")
			s.via.Stop()
			s.via.Start()
			time.Sleep(5 * time.Second)
			python := s.subscribe(python3, 0, "")
			rule := "?namespace=dev&select=network=10.0.1.1"
			if done {
				rule = "?namespace=dev&select=network=10.9.9.9"
			}
			s.change("PUT /standing-drain"+rule, "")
			for round := range 2 { // also when the borrower's empty service has been cleaned up
				// In the first round the restart still keeps the wait from succeeding.
				if r := s.rollout("/standing-drain/wait" + rule); (r.Failure == "") != done || r.Total != 1 || round == 1 && r.Done != done {
					t.Errorf("after %s, round %d: %+v", emptiedBy, round, r)
				}
				for range 40 {
					time.Sleep(5 * time.Second)
					python.OK("HealthCheckRequest", "{}")
				}
			}
		})
	}
}
