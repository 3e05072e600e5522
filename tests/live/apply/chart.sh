# shellcheck shell=bash
# The commands of chart.rs, which sets ROOT, HELM and NAMESPACE. Values are those of the dependency, such as spec.tls=both.
set -euo pipefail
export CHART=$ROOT/chart
runs=kubectl-zk/apply=shop-zk

helm() { "$HELM" "$@" -n "$NAMESPACE"; }
kubectl() { command kubectl "$@" -n "$NAMESPACE"; }

# The Jobs' logs explain a failure, and vanish with the namespace.
fail_with_logs() {
    kubectl logs -l "$runs" --prefix --tail=30 >&2
    exit 1
}

check_out() {
    kubectl create rolebinding team --clusterrole=admin --user=team
    cp -R "$ROOT/tests/live/apply/parent" .
    mkdir parent/charts
    use_current_chart
}

use_current_chart() {
    rm -rf parent/charts/kubectl-zk
    cp -R "$CHART" parent/charts/kubectl-zk
}

# use_chart_of COMMIT
use_chart_of() {
    rm -rf parent/charts/kubectl-zk
    git -C "$ROOT" archive --prefix=kubectl-zk/ "$1:chart" | tar -xC parent/charts
}

# release install|upgrade VALUE...
release() {
    local verb=$1
    shift
    helm "$verb" shop parent --wait --timeout 10m "${@/#/--set=zookeeper.}" || fail_with_logs
}

termination_messages() {
    kubectl get pods -l "$runs" -o jsonpath='{..state.terminated.message}'
}

await_job() {
    until [[ $(kubectl get "$1" -o jsonpath='{.status.conditions[*].type}') =~ Complete|Failed ]]; do sleep 2; done
    [[ ${BASH_REMATCH[0]} == Complete ]] || fail_with_logs
}

atomic_upgrade() { helm upgrade shop parent --atomic --timeout 12m "${@/#/--set=zookeeper.}"; }

# Waits for the Job of the deployed revision, as Helm does not after a rollback.
await_release() { await_job "$(helm get manifest shop | kubectl get -f - -o name | grep '^job')"; }

await_failure() { ! (await_release); }

revisions() { kubectl get statefulsets --no-headers -o custom-columns=:.status.updateRevision; }

# lose_second_pod_in_release VALUE...: begins a release, and deletes another server's pod as soon as one has the new template.
lose_second_pod_in_release() {
    local old pods
    old=$(revisions | paste -sd,)
    helm upgrade shop parent --no-hooks "${@/#/--set=zookeeper.}"
    until [[ $(kubectl get pods -l "name=zookeeper-pod,controller-revision-hash notin ($old)" -o name) ]]; do sleep 1; done
    mapfile -t pods < <(kubectl get pods -l "controller-revision-hash in ($old)" -o name)
    kubectl delete "${pods[0]}" --wait=false
}

# sync_rendered VALUE...: applies and prunes the chart's objects as the namespace's administrator, waits for the Job, and prints its name.
sync_rendered() {
    local job
    helm template shop parent --no-hooks --set=zookeeper.rbac.monitoring=false "${@/#/--set=zookeeper.}" |
        kubectl apply --as=team --prune -l "$runs" --prune-allowlist batch/v1/Job --prune-allowlist core/v1/ConfigMap -f - >&2
    for job in $(kubectl get jobs -l "$runs" -o name); do
        await_job "$job"
        echo "$job"
    done
}

# Prints what Argo CD 2 would prune from an Application with the ensemble's name.
prunable_by_label() {
    kubectl get sts,svc,cm,secret,pvc,pdb,netpol,cronjob,sa,role,rolebinding -l app.kubernetes.io/instance=shop-zk \
        --no-headers -o 'custom-columns=:.kind,:.metadata.name,:.metadata.annotations.argocd\.argoproj\.io/sync-options' >tracked
    grep -q '^Secret' tracked
    sed '/ Prune=false,Delete=false$/d' tracked
}

# secret NAME EXTENSION: prints tls.crt or tls.key.
secret() { kubectl get secret "$1" -o jsonpath="{.data.tls\\.$2}" | base64 -d; }

tls_address() { kubectl get service shop-zk-peer-1 -o jsonpath='{.spec.clusterIP}:2182'; }

inside() { ZK_TESTBED_STATE=${KUBECONFIG%/*} "$ROOT/testbed/testbed" in "$@"; }

served_certificate() { { inside openssl s_client -connect "$(tls_address)" </dev/null 2>/dev/null || true; } | openssl x509; }

served_certificate_lasts() { served_certificate | openssl x509 -noout -checkend $(($1 * 86400)); }

# Signs the servers' certificate again with five days left, and waits until the server presents it.
serve_due_certificate() {
    secret shop-zk-client-ca crt >ca.crt
    secret shop-zk-client-ca key >ca.key
    secret shop-zk-client-tls key >server.key
    secret shop-zk-client-tls crt | openssl x509 -x509toreq -key server.key -copy_extensions copy |
        openssl x509 -req -copy_extensions copy -CA ca.crt -CAkey ca.key -days 5 >due.crt
    kubectl patch secret shop-zk-client-tls -p "{\"data\": {\"tls.crt\": \"$(base64 -w0 due.crt)\"}}"
    # A change of the pod makes the kubelet update its volumes.
    kubectl annotate pod shop-zk-server-1-0 refreshed=true
    until served_certificate | cmp -s due.crt; do sleep 2; done
}

# Runs the CronJob once, and fails if a TLS client loses its connection meanwhile.
run_cron_job_under_client() {
    local line client
    kubectl zk tls client shop-zk app -o app
    coproc inside /usr/bin/python3 "$ROOT/tests/live/apply/stay_connected.py" "$(tls_address)" "$PWD/app"
    client=$!
    read -r line <&"${COPROC[0]}"
    [[ $line == connected ]]
    kubectl create job daily --from=cronjob/shop-zk-apply
    await_job job/daily
    echo >&"${COPROC[1]}"
    wait "$client"
}

# adapt_recipe ENDPOINT: gives the recipe's values a key, the test's bucket and image, and one small server.
adapt_recipe() {
    age-keygen -o key.txt
    sed -i "s/PUBLIC_KEY/$(age-keygen -y key.txt)/; /replicas:/d; /^spec:/d; /s3Secret:/a\\    s3Endpoint: $1" values.yaml
    grep -q s3Endpoint values.yaml
    sed '1,/^zookeeper:/d; s/^  //' parent/values.yaml | cat - values.yaml >adapted.yaml
    mv adapted.yaml values.yaml
}

lose_namespace() {
    command kubectl delete namespace "$NAMESPACE"
    command kubectl create namespace "$NAMESPACE"
}
