import socket
import time

from checks import Failure, require, until


def replace(trial):
    """Replaces ten pods, each of which must be ready within 10 s although DNS has its old address."""
    trial.begin()
    with trial.step("replace ten pods") as figures:
        seconds = []
        for turn in range(10):
            name = f"rollcall-{turn % 3}"
            socket.gethostbyname(f"{name}.rollcall-peers.{trial.name}.svc.cluster.local.")  # CoreDNS now holds the old address
            seconds.append(trial.release.replace(name).seconds_to_ready())
            trial.release.await_voters(3)
        figures.append(f"ready after {seconds} s")
    require(max(seconds) <= 10, f"a pod was ready {max(seconds)} s after its start; the limit is 10 s")


def lose(trial):
    """Deletes the leader's pod, replaces a volume, kills the leader and cuts a pod off."""
    release, run = trial.release, trial.terminal.run
    trial.begin()
    with trial.step("delete the leader's pod five times"):
        for _ in range(5):
            release.replace(release.leader())
            release.await_voters(3)

    with trial.step("replace a lost volume") as figures:
        volume = "kubectl get pvc data-rollcall-0 -o jsonpath={.spec.volumeName}"
        lost = run(volume)
        run("kubectl delete pvc data-rollcall-0 --wait=false")
        figures.append(f"ready after {release.replace('rollcall-0').seconds_to_ready()} s")
        require(run(volume) != lost, "the pod has its old volume")
        release.await_voters(3)

    with trial.step("kill the leader", outage=True):
        leader = release.leader()
        container = run(f"kubectl get pod {leader} -o 'jsonpath={{.status.containerStatuses[0].containerID}}'")
        run(f"ctr --namespace k8s.io tasks kill --signal KILL {container.removeprefix('containerd://')}")
        until("its restart", lambda: release.pod(leader).restarts)
        release.await_ready(leader)
        release.await_voters(3)

    with trial.step("move the applications to a follower"):
        leader = release.leader()
        follower = "rollcall-1" if leader == "rollcall-0" else "rollcall-0"
        trial.move_applications(follower)

    with trial.step("cut it off from the leader", outage=True):
        route = f"ip -n {network_of(trial, follower)} route"
        run(f"{route} add blackhole {release.pod(leader).ip}")
        until("it to leave the Service", lambda: not release.pod(follower).ready)
        time.sleep(30)  # long enough to lose the instance of a client that stays there
        trial.writer.await_successes(15)
        run(f"{route} delete blackhole {release.pod(leader).ip}")
        release.await_ready(follower)
        release.await_voters(3)


def network_of(trial, pod):
    address = trial.release.pod(pod).ip
    for name in trial.terminal.run("ls /run/netns").split():
        if trial.terminal.attempt(f"ip -n {name} address show to {address}").stdout:
            return name
    raise Failure(f"no network namespace has the address of {pod}")
