import kubeapi
from checks import require, until
from load import Load, request
from trial import PASSWORD


def roll_out(trial):
    """Rolls out the Spring example's providers with their preStop hook, under a consumer that does not retry."""
    example, run = trial.work / "spring-cloud", trial.terminal.run
    trial.begin()
    with trial.step("start the example"):
        account = f"--from-literal=SPRING_CLOUD_NACOS_USERNAME=shop --from-literal=SPRING_CLOUD_NACOS_PASSWORD={PASSWORD}"
        run(f"kubectl create secret generic greeter {account}")
        run(f"kubectl apply -f {example}/kubernetes.yaml; kubectl rollout status deployment/greeter deployment/caller")
        caller = kubeapi.get(trial.name, "services/caller")["spec"]["clusterIP"] + ":8080"
        until("the first call", lambda: request(caller, "/call"))

    calls = Load(lambda _: request(caller, "/call"), per_second=20)
    try:
        with trial.step("roll out with the hook") as figures:
            old = run("kubectl get pods -l app=greeter -o name").split()
            run("kubectl rollout restart deployment/greeter; kubectl rollout status deployment/greeter")
            run(f"kubectl wait --for=delete --timeout=90s {' '.join(old)}")
            calls.await_successes(200)  # a provider that lingers in the consumer's list would fail some of these
            summary, failures = calls.take()
            figures.append(f"calls: {summary}")
            require(not failures, f"calls: {summary}: {failures[:5]}")
    finally:
        calls.stop()
