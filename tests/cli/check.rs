//! `check`. The individual rules have unit tests of their own.

pub(crate) mod overload;
mod rejected_clients;
mod resources;
mod security_advice;
mod summary;

use serde_json::Value;

use crate::fake::World;
use crate::fake::ensemble::Behaviour;

/// The fake servers do not report everything. A live test shows that real ones leave nothing
/// unknown.
#[tokio::test(start_paused = true)]
#[expect(clippy::too_many_lines, reason = "the snapshot has a line per rule")]
async fn a_healthy_ensemble() {
    let world = World::with_zk().await;
    insta::assert_snapshot!(world.zk("check zk -o wide").await.succeeded().stdout, @r"
    healthy · leader 2 · 3 of 3 voters in sync · survives 1 more failure

    Members
      ok        no more than one server leads
      ok        no write was seen stuck at the leader
      ok        all servers use the same member list
      ok        every server is a member
      ok        every member has a pod
      ok        the member list has an address for every server
      ok        the number of voters is odd, and they survive a failure
      ok        no `scale` is unfinished
      ok        the member list has the addresses of the Services

    Servers
      ok        every server serves
      ok        every server that serves is ready
      ok        no server is read-only
      ok        no server is far behind the leader (0 transactions; limit 1000)
      ok        all followers are in sync
      ok        no server keeps losing its leader or its sessions
      ok        no znode count or digest keeps differing from the leader's
      ok        no server's data differs from the leader's
      ok        no server runs standalone
      ok        no server was restarted by Kubernetes
      ok        no server was evicted again and again (0 in 10 minutes; limit 1)
      ok        all servers run the same release
      ok        the member list is known
      ok        it is known which servers are in sync

    Disks and changes
      ok        no disk is being deleted or has lost its volume
      ok        no quorum is missing for lack of disks
      ok        every disk says which ensemble it belongs to
      ok        nobody is changing the ensemble
      ok        no restart, replacement, repair, restore or deletion was interrupted
      ok        no adoption is unfinished
      ok        no name is inherited from another ensemble
      ok        the StatefulSets have an intent
      ok        the intent can be read
      ok        the client Service leads to the servers
      ok        each server's Services lead to it
      ok        every server has its StatefulSet
      ok        the configuration that the servers start with is there
      ok        nobody has replaced that configuration
      ok        the identity is there
      ok        the identity is that of the disks
      ok        the identity is older than the servers
      ok        servers that start find the others without DNS
      ok        the StatefulSets have the ensemble's image
      ok        nobody else has set fields of its objects
      ok        its pod templates have what the servers need
      ok        every object has the ensemble's label

    Kubernetes
      ok        the ensemble is sealed
      ok        all servers were created
      ok        each StatefulSet has one replica
      ok        no update is unfinished
      ok        every pod runs the current template
      ok        no server gets variables of other Services
      ok        all servers are on nodes of their own
      ok        no disk is left of a removed server
      ok        there is a disruption budget
      ok        a drain takes one server at a time
      ok        a node can be drained
      ok        Kubernetes accepts the servers' next pods
      ok        NetworkPolicies do not block every client
      skipped   no scheduled backup is late: there is no schedule
      ok        Kubernetes accepts the pods of a backup and a restore
      ok        the ensemble has the protections of a new one
      ok        no other pod has the ensemble's labels
      ok        everything could be seen

    TLS and logins
      ok        the servers' Secrets hold valid certificates
      ok        every server presents a valid certificate
      ok        no certificate in the ensemble's Secrets is due for renewal
      ok        every CA can issue certificates
      ok        the servers trust only the current CAs

    Made by hand
      skipped   each peer Service selects one pod: kubectl zk created the ensemble
      skipped   the servers reach each other's election ports: kubectl zk created the ensemble
      skipped   everything about it is known: kubectl zk created the ensemble

    Capacity and settings
      ok        no server's data nearly fills its claim (64Mi of 8Gi on server 3, 0 %; limit 80 %)
      skipped   every file system has room: add --df to measure it
      ok        the snapshots and logs between two purges fit on the disks (about 4Mi of 8192Mi: 4 snapshots of 0Mi and 4Mi of logs; limit 80 %)
      ok        no server is near its limit of open files (64 of 20000 on server 2, 0 %; limit 80 %)
      ok        no server has many requests waiting (0 requests; limit 500)
      ok        recent writes were fast (too few to measure; limit 1000 ms)
      ok        no server that kept running lost its leader in the last hour
      unknown   no client's address is near its limit of connections: servers 1, 2 and 3 did not report it
      unknown   no digests differ at the same transaction: servers 1, 2 and 3 did not report it
      unknown   the servers' clocks agree: servers 1, 2 and 3 did not report it
      ok        no znode near the root is too large for its clients (0 bytes; limit 80 % of jute.maxbuffer of 1048575 bytes)
      ok        the top-level znodes are not world-writable
      ok        no server runs a release that is known to lose data
      info      ZooKeeper 3.9.5 has 10 published vulnerabilities, such as CVE-2026-115448, CVE-2026-100302, CVE-2026-100300, which 3.9.7 fixes
                kubectl zk update zk --image docker.io/library/zookeeper:3.9.7 -n default
      ok        the image names its release
      ok        old snapshots and transaction logs are removed
      ok        the AdminServers listen inside their pods only
      ok        nothing is unwise about the other settings
      ok        every server requests CPU
      ok        the ensemble has the current default settings, or its own
      ok        the data outlives the pods
      ok        no server's claim was filled from a volume snapshot
      info      no backups are scheduled; `backup --schedule` sets them up

    Load and surroundings
      ok        the heap fits into every pod's memory limit
      ok        the data takes less than a third of the heap (about 0Mi of 614Mi; limit 204Mi)
      ok        initLimit leaves a new leader the time for its snapshot (a snapshot takes about 1 s, a start about 1 s and a full sync about 1 s; initLimit allows 20 s)
      ok        the disks synced recent writes fast (too few to measure; limit 100 ms)
      ok        no server's last snapshot is far behind (at most 4 transactions in this epoch; limit 1000000)
      unknown   no session has very many watches or ephemeral znodes: servers 1, 2 and 3 did not report it
      unknown   no session was seen to miss its pings: servers 1, 2 and 3 did not report it
      ok        the servers do not keep rejecting any client
      skipped   the quorum survives the loss of any zone: the servers' nodes are in no zone
      ok        no NetworkPolicy keeps the servers from each other
      ok        the quorum ports require TLS, or the NetworkPolicies list only members for them
      ok        no policy of the ensemble contradicts those of its namespace
      ok        every server has a readiness probe

    94 ok, 2 info, 5 unknown, 6 skipped
    ");
    world
        .zk("check zk --fail-on warning --exit-code")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn reports_findings_and_unknown_results() {
    let world = World::with_zk().await;
    world.servers.set_behaviour(2, Behaviour::Hangs);
    world.api.deny("list poddisruptionbudgets.policy");
    let said = world.zk("check zk -o wide").await;
    let not_ok = said
        .stdout
        .lines()
        .filter(|line| !line.starts_with("  ok "));
    insta::assert_snapshot!(not_ok.collect::<Vec<_>>().join("\n"), @r"
    degraded · a leader that could not be asked · 2 of 3 voters in sync · not all could be asked
    cause: warning: server 2: no answer within 3s
    next: no command is known to cure this
    otherwise: investigate with this command, which only reads
      kubectl describe pod zk-server-2-0 -n default

    Members
      unknown   no more than one server leads: server 2 could not be asked
      unknown   no write was seen stuck at the leader: server 2 could not be asked
      unknown   all servers use the same member list: server 2 could not be asked
      unknown   every server is a member: server 2 could not be asked
      unknown   every member has a pod: server 2 could not be asked
      unknown   the member list has an address for every server: server 2 could not be asked
      unknown   the number of voters is odd, and they survive a failure: server 2 could not be asked
      unknown   no `scale` is unfinished: server 2 could not be asked
      unknown   the member list has the addresses of the Services: server 2 could not be asked

    Servers
      warning   server 2: no answer within 3s
                kubectl describe pod zk-server-2-0 -n default
      unknown   no server is read-only: server 2 could not be asked
      unknown   no server is far behind the leader: server 2 could not be asked
      unknown   all followers are in sync: server 2 could not be asked
      unknown   no server keeps losing its leader or its sessions: server 2 could not be asked
      unknown   no znode count or digest keeps differing from the leader's: server 2 could not be asked
      unknown   no server's data differs from the leader's: server 2 could not be asked
      unknown   no server runs standalone: server 2 could not be asked
      unknown   all servers run the same release: server 2 could not be asked
      unknown   the member list is known: server 2 could not be asked
      unknown   it is known which servers are in sync: server 2 could not be asked

    Disks and changes
      unknown   no quorum is missing for lack of disks: server 2 could not be asked
      unknown   every disk says which ensemble it belongs to: server 2 could not be asked
      unknown   nobody else has set fields of its objects: these rights are missing: list poddisruptionbudgets.policy

    Kubernetes
      unknown   there is a disruption budget: these rights are missing: list poddisruptionbudgets.policy
      unknown   a drain takes one server at a time: these rights are missing: list poddisruptionbudgets.policy
      unknown   a node can be drained: these rights are missing: list poddisruptionbudgets.policy
      skipped   no scheduled backup is late: there is no schedule
      info      not everything could be seen; these rights are missing: list poddisruptionbudgets.policy
                kubectl zk rbac status -n default

    TLS and logins
      unknown   every server presents a valid certificate: server 2 could not be asked

    Made by hand
      skipped   each peer Service selects one pod: kubectl zk created the ensemble
      skipped   the servers reach each other's election ports: kubectl zk created the ensemble
      skipped   everything about it is known: kubectl zk created the ensemble

    Capacity and settings
      unknown   no server's data nearly fills its claim: server 2 could not be asked
      skipped   every file system has room: add --df to measure it
      unknown   the snapshots and logs between two purges fit on the disks: server 2 could not be asked
      unknown   no server is near its limit of open files: server 2 could not be asked
      unknown   no server has many requests waiting: server 2 could not be asked
      unknown   recent writes were fast: server 2 could not be asked
      unknown   no server that kept running lost its leader in the last hour: server 2 could not be asked
      unknown   no client's address is near its limit of connections: server 2 could not be asked
      unknown   no digests differ at the same transaction: server 2 could not be asked
      unknown   the servers' clocks agree: server 2 could not be asked
      unknown   no znode near the root is too large for its clients: the znodes could not be looked at
      unknown   the top-level znodes are not world-writable: the znodes could not be looked at
      unknown   no server runs a release that is known to lose data: server 2 could not be asked
      info      ZooKeeper 3.9.5 has 10 published vulnerabilities, such as CVE-2026-115448, CVE-2026-100302, CVE-2026-100300, which 3.9.7 fixes
                kubectl zk update zk --image docker.io/library/zookeeper:3.9.7 -n default
      info      no backups are scheduled; `backup --schedule` sets them up

    Load and surroundings
      unknown   the data takes less than a third of the heap: server 2 could not be asked
      unknown   initLimit leaves a new leader the time for its snapshot: server 2 could not be asked
      unknown   the disks synced recent writes fast: server 2 could not be asked
      unknown   no server's last snapshot is far behind: server 2 could not be asked
      unknown   no session has very many watches or ephemeral znodes: server 2 could not be asked
      unknown   no session was seen to miss its pings: server 2 could not be asked
      skipped   the quorum survives the loss of any zone: the servers' nodes are in no zone

    53 ok, 1 warning, 3 info, 44 unknown, 6 skipped
    ");
    let code = world.zk("check zk --fail-on warning").await.exit.code();
    assert_eq!(code, 3);
}

#[tokio::test(start_paused = true)]
async fn by_hand_and_as_json() {
    let world = World::default();
    world.add_manual_ensemble("old");
    let said = world.zk("check old -o json").await;
    let view: Value = serde_json::from_str(&said.succeeded().stdout).unwrap();
    assert_eq!(crate::fake::schema::schema_errors("Check", &view), [""; 0]);
    let checks = view["checks"].as_array().unwrap();
    let of = |id: &str| checks.iter().find(|it| it["id"] == id).unwrap();
    assert_eq!(of("no-budget")["result"], "skipped");
    assert_eq!(of("by-hand")["result"], "info");
    assert_eq!(
        of("two-leaders")["documentation"],
        "docs/findings.md#two-leaders"
    );
}

/// Running the suggested commands clears all findings.
#[tokio::test(start_paused = true)]
async fn the_printed_commands_fix_the_findings() {
    let world = World::default();
    let loose = "--image zookeeper --config autopurge.purgeInterval=0";
    world.zk(&format!("create zk -q {loose}")).await.succeeded();
    let said = world.zk("check zk").await;
    let fixes = said
        .stdout
        .lines()
        .filter_map(|line| line.trim().strip_prefix("kubectl zk "));
    let fixes: Vec<&str> = fixes.collect();
    // The third is that of the recorded servers' vulnerabilities.
    assert_eq!(fixes.len(), 3, "{said}");
    for fix in fixes {
        world.zk(&format!("{fix} -q")).await.succeeded();
    }
    world.zk("check zk --fail-on warning").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn znodes_that_anyone_may_change() {
    let world = World::with_zk().await;
    let nodes = ["/app", "/app/a"].map(str::to_owned);
    world.servers.tree(|tree| tree.add(nodes));
    let said = world.zk("check zk").await;
    let wanted = "  info      anyone who can reach a server may change or delete /app\n";
    assert!(said.succeeded().stdout.contains(wanted), "{said}");
    // An unreadable znode hides only itself.
    world.servers.tree(|tree| {
        tree.add(["/a"]);
        tree.hidden = Some("/a");
    });
    let said = world.zk("check zk").await;
    assert!(said.stdout.contains(wanted), "{said}");
    let unknown = "too large for its clients: the ACL of /a forbids reading it\n";
    assert!(said.stdout.contains(unknown), "{said}");
    // More znodes than the scan's limit.
    let many = (0..300).map(|number| format!("/app/{number}"));
    world.servers.tree(|tree| tree.add(many));
    let said = world.zk("check zk").await;
    let unknown = "forbids reading it; only 200 znodes could be looked at";
    assert!(said.stdout.contains(unknown), "{said}");
    let many = (0..1100).map(|number| format!("/{number}"));
    world.servers.tree(|tree| tree.add(many));
    let said = world.zk("check zk").await;
    assert!(
        said.stdout
            .contains(": / has 1102 children, which were not looked at"),
        "{said}"
    );
}

#[tokio::test(start_paused = true)]
async fn without_a_name_the_only_one() {
    let world = World::with_zk().await;
    assert_eq!(
        world.zk("check").await.succeeded().stdout,
        world.zk("check zk").await.stdout
    );
    world.zk("check -n empty").await.failed();
    world.add_manual_ensemble("old");
    assert_eq!(
        world.zk("check").await.stderr,
        "error: name one of the ensembles: old, zk\n"
    );
}
