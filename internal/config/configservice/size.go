package configservice

// Size is the number of bytes that the listener's client would read under a name now. It does not block.
func (l *Listener) Size(n Name) int {
	view, err := l.service.applied()
	if err != nil {
		return 0
	}
	if content := view.Get(n.Key()).For(&l.client.Client); content != nil {
		return len(content.Content)
	}
	return 0
}
