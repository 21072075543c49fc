package config

// Scope is a part of the configurations.
type Scope struct {
	// Namespace is empty for the whole cluster.
	Namespace string
	// OnlyHistory leaves out the present contents.
	OnlyHistory bool
}

// Bound is the weight up to which a write may fill a scope. Spare versions go to keep it.
type Bound struct {
	Scope
	Bytes int64
}
