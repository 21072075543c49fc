package grpcapi_test

import "strings"

func contains(text, part string) bool { return strings.Contains(text, part) }

// gauge is the sum of a metric's series; of a histogram how many values it has.
func gauge(w *world, name string) (sum float64) {
	families, err := w.metrics.Gather()
	if err != nil {
		w.tb.Error(err)
	}
	for _, f := range families {
		if f.GetName() != name {
			continue
		}
		for _, m := range f.GetMetric() {
			sum += m.GetGauge().GetValue() + m.GetCounter().GetValue() + float64(m.GetHistogram().GetSampleCount())
		}
	}
	return sum
}
