package fsm

// IsMirror reports whether a link writes the services of a namespace.
func (r *Reader) IsMirror(namespace string) bool { return Inspector{r}.Mirrors().Has(namespace) }
