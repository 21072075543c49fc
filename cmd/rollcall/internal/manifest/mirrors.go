package manifest

import "fmt"

// checkMirrors refuses a file that writes anything but drains to a mirror, which would fail after a part of it was applied.
func (m *manifest) checkMirrors(l *live) (err error) {
	check := func(namespace, section string) {
		if mirror := l.mirrors[namespace]; mirror != nil && err == nil {
			err = fmt.Errorf("%s: namespace %s is a mirror and takes only drains: change namespace %s in the other cluster of link %s",
				section, namespace, mirror.Source, mirror.Link)
		}
	}
	for _, s := range m.Services {
		check(s.Namespace, "services")
	}
	for _, in := range m.Instances {
		check(in.Namespace, "instances")
	}
	for _, f := range m.Fallbacks {
		check(f.Namespace, "fallbacks")
	}
	for _, o := range m.Overrides {
		if o.Enabled == nil || *o.Enabled || o.Weight != nil || len(o.Metadata) > 0 {
			check(o.Namespace, "overrides")
		}
	}
	return err
}
