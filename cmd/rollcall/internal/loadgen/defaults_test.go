package loadgen

import "testing"

func TestSetDefaults_CompareStartsAFleetOnlyOnRequest(t *testing.T) {
	for _, c := range []struct {
		op, given       string
		apps, instances int
	}{
		{OpCompare, "", 0, comparedFleet}, {OpCompare, "instances", 0, 7}, {OpCompare, "apps", 200, comparedFleet},
		{OpFleet, "", 200, 7}, {OpGRPCIdle, "", 200, grpcFleet},
	} {
		o := Options{Op: c.op, Apps: 200, Instances: 7}
		if o.SetDefaults(func(flag string) bool { return flag == c.given }); o.Apps != c.apps || o.Instances != c.instances {
			t.Errorf("%+v: %d applications, %d instances", c, o.Apps, o.Instances)
		}
	}
}
