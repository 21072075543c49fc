from checks import require, until
from release import UPGRADE


def recover(trial):
    """Follows the README to grow the volumes and to recover from a lost majority."""
    release, terminal = trial.release, trial.terminal
    trial.begin()
    with trial.step("grow the volumes"), release.untouched("rollcall-0", "rollcall-1", "rollcall-2"):
        terminal.refused(f"{UPGRADE} --set storage.size=20Gi")
        terminal.run(terminal.documented("--cascade=orphan"))
        release.await_rollout()
        require_grown_claims(terminal)

    with trial.step("recover from a lost majority", outage=True):
        # A recovery keeps only what the survivor has, so that must have every acknowledged write.
        with trial.writer.paused():
            terminal.run("rollcall verify")
            terminal.run(terminal.documented("--cascade=foreground"))
        # A volume on a lost machine cannot be mounted, and neither can one whose folder is gone.
        for volume in terminal.run("kubectl get pvc data-rollcall-{1,2} -o 'jsonpath={.items[*].spec.volumeName}'").split():
            terminal.run(f"rm -r /var/lib/volumes/{volume}")
        run_recovery_pod(trial, "recover.pod=rollcall-0 |", "Dry run")
        run_recovery_pod(trial, "recover.confirm=true", "Recovered as cluster")
        terminal.run(terminal.documented("recover-rollcall-0\nhelm upgrade"))
        release.await_ready("rollcall-0")
        terminal.run(terminal.documented("delete pvc data-rollcall-1 data-rollcall-2"))
        release.await_rollout()
        release.await_voters(3)
        require_grown_claims(terminal)


def run_recovery_pod(trial, commands, result):
    trial.terminal.run(trial.terminal.documented(commands))
    until("the recovery's pod to end", lambda: trial.release.pod("recover-rollcall-0").phase in ("Succeeded", "Failed"))
    log = trial.terminal.run("kubectl logs recover-rollcall-0")
    require(result in log, log)


def require_grown_claims(terminal):
    sizes = terminal.run("kubectl get pvc -o 'jsonpath={.items[*].spec.resources.requests.storage}'")
    require(sizes == "20Gi 20Gi 20Gi", f"the claims ask for {sizes}")
