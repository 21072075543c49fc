import re

from release import UPGRADE

FIVE = [f"rollcall-{i}" for i in range(5)]


def grow_and_shrink(trial):
    """Grows to five, lowers replicas carelessly, shrinks to three as the refusal advises, and lets a name return."""
    release, terminal = trial.release, trial.terminal
    trial.begin()
    with trial.step("grow to five"):
        release.upgrade("--set replicas=5")
        release.await_voters(5)

    with trial.step("lower replicas without removing members"), release.untouched(*FIVE):
        refusal = terminal.refused(f"{UPGRADE} --set replicas=3", "members remove rollcall-4", "members remove rollcall-3")

    with trial.step("move the applications and the leader to the pods that will leave"):
        trial.move_applications("rollcall-4")
        if release.leader() != "rollcall-3":
            terminal.run("rollcall members transfer-leader --to rollcall-3")

    with trial.step("shrink to three"):
        for command in re.findall(r"kubectl .* members remove .*", refusal):
            terminal.run(command)
        release.upgrade("--set replicas=3")
        terminal.run("kubectl delete pvc data-rollcall-3 data-rollcall-4")
        release.await_voters(3)

    with trial.step("let a removed name return"):
        terminal.run("rollcall members allow rollcall-3")
        release.upgrade("--set replicas=4")
        release.await_voters(4)
