#!/bin/sh
# npm @codedependant/kubernetes-leader-election 1.0.1 (Kubernetes 1.34.3): a standby does not replace a dead leader.
#
# Expected: when the lease expires, a new election starts, as documented for `lease_duration_sec`.
# Observed: a candidate tries three times, within one lease duration of starting, and then only if the Lease object is
#   deleted. A standby that has been running for longer takes over neither when the leader is killed nor when it
#   releases the lease with `stop()`. A newly started candidate acquires the same lease.
# Impact: standby replicas provide no failover. There is no leader until a process starts, for example when Kubernetes
#   replaces the leader's pod. If scaling down removes that pod, nothing replaces it.
set -eu
dir=$(mktemp -d)
servers=
trap 'test -z "$servers" || kill -KILL $servers || true; wait; rm -rf "$dir"' EXIT
npm install --prefix "$dir" --silent --no-audit --no-fund \
    @codedependant/kubernetes-leader-election@1.0.1 @kubernetes/client-node@1.4.0 >&2 &
install=$!
micromamba create -y -q -p "$dir/env" -c conda-forge kubernetes-server=1.34.3 etcd=3.4.16 >&2 || exit 2
wait "$install" || exit 2
free_port() { python3 -c 'import socket; print(socket.create_server(("127.0.0.1", 0)).getsockname()[1])'; }
etcd=http://127.0.0.1:$(free_port)
port=$(free_port)
token=$(node -p 'crypto.randomUUID()')
echo "$token,admin,1,system:masters" > "$dir/tokens"
node -p 'crypto.generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ type: "sec1", format: "pem" })' \
    > "$dir/key"
"$dir/env/bin/etcd" --data-dir "$dir/data" --listen-client-urls "$etcd" --advertise-client-urls "$etcd" \
    --listen-peer-urls http://127.0.0.1:0 2> "$dir/etcd.log" &
servers=$!
"$dir/env/bin/kube-apiserver" --etcd-servers "$etcd" --bind-address 127.0.0.1 --secure-port "$port" \
    --advertise-address 127.0.0.1 --endpoint-reconciler-type none --cert-dir "$dir/certificates" \
    --token-auth-file "$dir/tokens" --service-account-issuer test --service-account-key-file "$dir/key" \
    --service-account-signing-key-file "$dir/key" 2> "$dir/api.log" &
servers="$servers $!"
cat > "$dir/config" <<YAML
clusters: [{ name: test, cluster: { server: "https://127.0.0.1:$port", insecure-skip-tls-verify: true } }]
users: [{ name: test, user: { token: "$token" } }]
contexts: [{ name: test, context: { cluster: test, user: test } }]
current-context: test
YAML

cat > "$dir/scenario.js" <<'JS'
const { fork } = require("child_process");
const { once } = require("events");
const { setTimeout: sleep } = require("timers/promises");
const { Elector } = require("@codedependant/kubernetes-leader-election");
const LEASE_SECONDS = 4;

function createElector(lease, identity) {
    return new Elector({
        identity, lease_name: lease, lease_duration_sec: LEASE_SECONDS, renew_interval_ms: 500,
        wait_for_leadership: true, auto_close: false,
    });
}

async function runLeader() {
    process.on("disconnect", () => process.exit());
    const leaders = ["killed", "stopped"].map(lease => createElector(lease, "leader"));
    const isReady = () => leaders[0].client.listNamespacedLease({ namespace: "default" }).then(() => true, () => false);
    while (!await isReady()) await sleep(250);
    await Promise.all(leaders.map(leader => leader.start()));
    process.send(leaders.every(leader => leader.current_leader));
    await once(process, "message");
    await leaders[1].stop();
    process.kill(process.pid, "SIGKILL");
}

async function runStandbys() {
    const leader = fork(__filename, ["leader"]);
    const [isLeading] = await once(leader, "message");
    const standbys = ["killed", "stopped"].map(lease => createElector(lease, "standby"));
    await Promise.all(standbys.map(standby => standby.start()));
    if (!isLeading || standbys.some(standby => standby.current_leader)) throw new Error("the first leader did not lead");
    leader.send("stop");
    await once(leader, "exit");
    await sleep(2 * LEASE_SECONDS * 1000);
    const observed = [];
    for (const standby of standbys) {
        const { spec } = await standby.client.readNamespacedLease({ name: standby.lease_name, namespace: "default" });
        const tookOver = standby.current_leader;
        const newcomer = createElector(standby.lease_name, "newcomer");
        await newcomer.start();
        console.log(`two lease durations after the leader was ${standby.lease_name}: ` +
            `holder: ${spec.holderIdentity ?? "none"}; standby leads: ${tookOver}; ` +
            `a new candidate leads: ${newcomer.current_leader}`);
        observed.push(tookOver, newcomer.current_leader);
    }
    process.exit(observed.join() === "false,true,false,true" ? 0 : 1);
}

function giveUp(error) {
    console.error(error);
    process.exit(2);
}

setTimeout(giveUp, 45000, "timed out");
(process.argv[2] === "leader" ? runLeader() : runStandbys()).catch(giveUp);
JS
KUBERNETES_SERVICE_HOST=127.0.0.1 KUBECONFIG=$dir/config node "$dir/scenario.js"
