package agent

import "context"

// Remedy has the Python agent import the module that docs/python.md recommends.
func (a *Agent) Remedy(ctx context.Context) error {
	_, err := a.callOnce(ctx, Request{Do: "reconnect-remedy"})
	return err
}

// Interrupt has each client of the Python agent replace its connection during a redo, and then during a health check.
func (a *Agent) Interrupt(ctx context.Context) error {
	_, err := a.callOnce(ctx, Request{Do: "reconnect-interrupt"})
	return err
}

// DeadTasks has an item for each background task of the Python agent's clients that has ended: "redo", "health check" or "reconnect".
func (a *Agent) DeadTasks(ctx context.Context) ([]string, error) {
	l, err := a.callOnce(ctx, Request{Do: "reconnect-dead"})
	return l.Names, err
}
