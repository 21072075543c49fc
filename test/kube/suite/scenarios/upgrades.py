import re

from checks import require, until
from release import CHART, ONE_NODE, UPGRADE


def with_reused_values(trial):
    """Upgrades from the previous release's chart and binary with --reuse-values, which brings no new defaults."""
    upgrade(trial, "--reuse-values")


def with_values_file(trial):
    """Upgrades from the previous release's chart and binary with that chart's values.yaml."""
    upgrade(trial, f"-f {trial.work}/previous/chart/values.yaml {ONE_NODE}")


def upgrade(trial, values):
    with trial.step("install the previous release, which is open"):
        trial.release.install(chart=trial.work / "previous/chart", image="rollcall:previous")
    trial.start_clients()
    with trial.step("upgrade"):
        notes = trial.terminal.run(f"helm upgrade rollcall {CHART} {values} --set image=rollcall:current")
        require("WARNING" not in notes, notes)
        trial.release.await_rollout()
        require({pod.image for pod in trial.release.pods()} == {"rollcall:current"}, "a pod has another image")
        trial.release.await_voters(3)


def undo_stalled(trial):
    """Follows the README to undo a rollout that the highest pod has taken and the next one cannot."""
    release, terminal = trial.release, trial.terminal
    trial.begin()
    with trial.step("stall a rollout at rollcall-1"):
        terminal.run("kubectl create secret generic zone --from-literal=name=UTC")
        variable = '{"name":"TZ","valueFrom":{"secretKeyRef":{"name":"zone","key":"name"}}}'
        release.upgrade_until_replaced(f"--set-json 'extraEnv=[{variable}]'", "rollcall-2")
        terminal.run("kubectl delete secret zone")
        until("rollcall-1 to lack the Secret", lambda: terminal.run("kubectl get pod rollcall-1 | grep CreateContainerConfigError"))

    with trial.step("undo it"), release.untouched("rollcall-0"):
        undo = f"{UPGRADE} --set-json 'extraEnv=[]'"
        terminal.run(terminal.documented('"type":"OnDelete"'))
        confirmation = re.search(r"--set skipUpgradeCheck=\d+", terminal.refused(undo, "skipUpgradeCheck="))[0]
        with release.untouched("rollcall-2"):
            terminal.run(f"{undo} {confirmation}")
            release.replace("rollcall-1")
            release.await_voters(3)
        terminal.run(terminal.documented('"type":"RollingUpdate"'))
        release.await_rollout()
