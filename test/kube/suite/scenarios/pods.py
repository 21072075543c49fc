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
            await_another_name(trial, name)
            seconds.append(replace_cached(trial, name))
        figures.append(f"ready after {seconds} s")
    require(max(seconds) <= 10, f"a pod was ready {max(seconds)} s after its start; the limit is 10 s")

    with trial.step("replace all three without waiting for DNS") as figures:
        seconds = [replace_cached(trial, f"rollcall-{n}") for n in (1, 2, 0)]
        figures.append(f"ready after {seconds} s")
    require(max(seconds) <= 40, f"a pod was ready {max(seconds)} s after its start; the limit is 10 s after the DNS TTL of 30 s")


def replace_cached(trial, pod):
    """Replaces a pod whose address CoreDNS has cached, and returns the seconds until it is ready."""
    until(f"{pod} to resolve", lambda: resolve(trial, pod))
    seconds = trial.release.replace(pod).seconds_to_ready()
    trial.release.await_voters(3)
    return seconds


def resolve(trial, pod):
    try:
        return socket.gethostbyname(f"{pod}.rollcall-peers.{trial.name}.svc.cluster.local.")
    except socket.gaierror:  # CoreDNS also caches that a pod was absent
        return None


def await_another_name(trial, pod):
    """Waits until DNS is right about one of the other pods. If all three names are outdated, the new pod has nobody to call."""
    others = [f"rollcall-{n}" for n in range(3) if f"rollcall-{n}" != pod]
    until("DNS to have another pod's address", lambda: any(resolve(trial, other) == trial.release.pod(other).ip for other in others))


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
