from checks import require
from release import CHART, ONE_NODE


def with_reused_values(trial):
    """Upgrades from the previous release's chart and binary with --reuse-values, which brings no new defaults."""
    upgrade(trial, "--reuse-values")


def with_values_file(trial):
    """Upgrades from the previous release's chart and binary with that chart's values.yaml."""
    upgrade(trial, f"-f {trial.work}/previous/chart/values.yaml {ONE_NODE}")


def upgrade(trial, values):
    trial.begin(chart=trial.work / "previous/chart", image="rollcall:previous")
    with trial.step("upgrade"):
        notes = trial.terminal.run(f"helm upgrade rollcall {CHART} {values} --set image=rollcall:current")
        require("WARNING" not in notes, notes)
        trial.release.await_rollout()
        require({pod.image for pod in trial.release.pods()} == {"rollcall:current"}, "a pod has another image")
        trial.release.await_voters(3)
