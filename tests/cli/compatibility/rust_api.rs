//! Names every public Rust item of 2efd1db, so that removing or renaming one fails to compile.
//! Signatures and trait implementations are not checked. The list was generated once from that
//! commit's rustdoc JSON: do not apply renames to it.

use std::fs::File;

use tokio::io::DuplexStream;

/// Takes `module (items) Type {fields} [Variant{fields}] (methods and constants) …;`. The members
/// of a type with several paths are listed once.
macro_rules! assert_public {
    ($($($module:ident)::+ ($($item:ident)*) $(
        $name:ident $(<$($argument:tt),+>)?
        $({$($field:tt)+})?
        $([$($variant:ident $({$($variant_field:tt)+})?)+])?
        $(($($member:ident)+))?
    )*;)+) => {$(
        #[allow(unused_imports, reason = "resolving the path is the test")]
        const _: fn() = || {
            use kubectl_zk::$($module::)+{self as module, $($item as _),*};
            $({
                type Type = module::$name $(<$($argument),+>)?;
                $(let _ = |it: &Type| { $(let _ = &it.$field;)+ };)?
                $($(let _ = |it: Option<&Type>| {
                    matches!(it, Some(Type::$variant { $($($variant_field: _,)+)? .. }))
                };)+)?
                $($(let _ = &Type::$member;)+)?
            })*
        };
    )+};
}

/// Generic methods and trait methods, which cannot be named without their types.
const _: fn() = || {
    use kubectl_zk::cli::Cli;
    use kubectl_zk::cluster::Dial;
    use kubectl_zk::cluster::access::env::Env;
    use kubectl_zk::cluster::observe::again::Again;
    use kubectl_zk::error::Error;
    use kubectl_zk::health::rule::Case;
    use kubectl_zk::ui::Cell;

    let _ = (
        Cli::read([""]),
        Env::of::<0>,
        Cell::new(""),
        Case::new("").about([]),
    );
    let _ = |cli: Cli, ui, kind| drop(cli.run(ui, async |_| Err(Error::new(kind, "").hint(""))));
    let _ = |again: &mut Again| drop(again.decided(true, |_| (), |()| true, |()| true));
    let _ = (<dyn Dial>::dial, <dyn Dial>::dial_address);
};

assert_public! {
    cli (traced main offered command)
        Cli (ui_options);
    cluster (Connected connect Connection namespace Warnings Fault Dial Unreachable)
        Cluster {client namespace context warnings patience} (announced hold fence who seal apply
            compare uuid evict delete_claim password reconfigure things remove relabelled filler
            retry zones may documents log ensembles namespaces nodes intent observe new with_dialer
            version dial deadline now);
    cluster::access::client (connect platform)
        Connected {client namespace context server warnings};
    cluster::access::env ()
        Env {stdin_is_terminal service_account} (os any);
    cluster::access::exec_plugin (run)
        Credential {token certificate expires};
    cluster::access::flags ()
        Connection {kubeconfig context cluster user namespace server token as_user as_groups as_uid
            as_user_extra certificate_authority client_certificate client_key tls_server_name
            insecure_skip_tls_verify request_timeout disable_compression};
    cluster::access::kubeconfig (load choose)
        Chosen {context namespace cluster_name cluster user_name user};
    cluster::access::proxy (choose);
    cluster::access::resolve (settings namespace);
    cluster::access::send ()
        Sender {transport server deadline warnings login} (send);
    cluster::access::settings ()
        Settings {context namespace cluster_name user_name server cluster user proxy
            request_timeout};
    cluster::access::token (login)
        Login (header);
    cluster::access::warnings ()
        Warnings (drain);
    cluster::change::announce (annotation)
        Held<'static> {name id}
        Relied [Disks Servers All];
    cluster::change::apply ();
    cluster::change::compare ()
        Compared {object state fields loses_fields template}
        State [Missing Differs Unwanted]
        By [DryRun{force} Reading];
    cluster::change::disks ();
    cluster::change::intent ()
        Written [Done Stale];
    cluster::change::making ()
        ApplyOptions<'static> {force dry_run held}
        Change [Created Configured Unchanged]
        Made {object change};
    cluster::change::objects ();
    cluster::change::reconfigure ()
        Undone [Password{0} Unreachable{0} Look{0} Never{0}];
    cluster::change::remove ()
        Kind [StatefulSet Service NetworkPolicy Budget Disk Identity ConfigMap]
        Thing {kind name uid version going};
    cluster::change::restore ();
    cluster::change::retry ();
    cluster::change::servers ();
    cluster::fault ()
        Fault [Config{0} Credentials{0} Refused{server} Dns{host detail} Tls{0} Proxy{0}
            Unconnected{0} Cut{0} TimedOut{server after} Deadline{what after} Unauthorized
            Forbidden{0} NotFound{message name} AlreadyExists{0} Conflict{message owners} Gone{0}
            TooManyRequests{message budget} Invalid{0} Server{code reason message} Upgrade{0}
            Closed{0} Answer{0}] (about hints)
        Owner {manager field};
    cluster::fault::api_status ();
    cluster::fault::config_error ()
        BadConfig [NoFile{0} Unreadable{path why} Unknown{kind name known} NoServer{0}
            InvalidNamespace{0} InvalidServer{0} ProxyUrl{url cluster why} InvalidProxy{0}
            InsecureWithAuthority Refused{0} Material{what path why} Unusable{0}] (hints);
    cluster::fault::connection ();
    cluster::fault::denied ()
        Denied {message right user namespace} (parse hints role);
    cluster::fault::from_kube ();
    cluster::fault::hints ();
    cluster::fault::plugin_error ()
        BadCredentials [NotFound{command install_hint} Failed{command status said} TimedOut{command
            after} Denied{0} NoTerminal Invalid{command why} Unusable{0}] (hints);
    cluster::observe::again ()
        Again<'static> (new)
        Decided<u8> {seen looked next};
    cluster::observe::client_services ();
    cluster::observe::lists::documents ()
        Documents {resource list};
    cluster::observe::logs (tail)
        Container<'static> {pod name}
        Tail {lines bytes since previous}
        Log (next);
    cluster::observe::pods_only ();
    cluster::observe::preflight::policies ();
    cluster::server::asking ()
        Asking {depth deadline} (nobody)
        Depth [Nothing Sparing Brief Full Whole];
    cluster::server::dial (Dial);
    cluster::server::patience ()
        Patience (told of);
    cluster::server::port_forward ();
    cluster::server::probe ();
    cluster::server::stream (Stream)
        Unreachable [NoPod Forbidden{0} Refused TimedOut Node{0} Closed{0}];
    engine ()
        Context<'static> {ui cluster};
    engine::manifests (text check);
    engine::quorum ();
    ensemble (Address Ensemble Size Mode Version Zxid);
    ensemble::addresses (drifted);
    ensemble::change ()
        Change {id aim since seen disk mark seeded by left continued} (since told)
        Seeded {aim disk uuid}
        Aim {verb servers voters observers delete_data desired} (of is_same command)
        Verb [Create Scale Restart Update Undo Replace Repair Restore Quorum Delete Other];
    ensemble::chroot ()
        Chroot (path nodes)
        InvalidChroot [Relative TrailingSlash EmptyNode{0} DotNode{node at} Character{code at}];
    ensemble::connect_string (InvalidHost)
        Address (new host port)
        Route {address service server}
        ConnectString {routes chroot} (hosts addresses port);
    ensemble::difference (differences)
        Difference {field have want};
    ensemble::existing ()
        Existing {intent change sealed identity claims strangers rivals}
        Stranger {kind name}
        Identity {uuid founders}
        KeptDisk {founded voters restoring restored};
    ensemble::intent ()
        Ensemble {name replicas observers founders image image_pull_policy image_pull_secrets
            storage cpu cpu_limit memory heap jvm_flags config service placement labels annotations
            pod_labels pod_annotations pod_template network_policy} (differences unwise roles scaled
            new validate)
        PullPolicy [Always IfNotPresent Never]
        Storage [Claim{size class} Ephemeral]
        InvalidIntent [Heap{heap memory most} Memory{0} Cpu{limit request} SourceRanges Label{0}];
    ensemble::intent::heap (check given)
        Unfit {flag why};
    ensemble::intent::image ();
    ensemble::intent::labels (SERVER NAME POD CHANGE ADDED common selector matching metadata query);
    ensemble::intent::name ()
        EnsembleName (as_str pod claim intent seal identity addresses)
        InvalidName [TooLong{0 1} Form{0}];
    ensemble::intent::placement ()
        Placement {anti_affinity topology_keys topology_spread node_selector tolerations
            priority_class run_as_user}
        AntiAffinity [Preferred Required None]
        Toleration {key value effect};
    ensemble::intent::pod_template (SERVER)
        PodTemplate (new over)
        InvalidTemplate [Form Unnamed{0 1} Fixed{0 1} Path{0} Own{0 1}];
    ensemble::intent::quantity (InvalidQuantity)
        Quantity (units mebibytes);
    ensemble::intent::roles (Roles roles);
    ensemble::intent::service ()
        Exposure {kind annotations source_ranges}
        ServiceType [ClusterIp NodePort LoadBalancer];
    ensemble::intent::setting (parse is_known)
        InvalidSetting [Form{0} Fixed{key instead} Twice{0} Secret{0} Words{0} Value{key value
            wanted} Alone{0 1} Together{0} Property{0} Misspelt{0 1}];
    ensemble::intent::size (InvalidSize quorum)
        Size (ONE MOST get quorum ids);
    ensemble::membership ()
        Membership {version servers votes} (roles voters observers quorum)
        ServerLine {host peer_port election_port role client}
        Role [Participant Observer]
        InvalidMembership [Id{0} Line{0} Twice{0} Version{0} Votes{0}];
    ensemble::membership::votes ()
        Votes (survive);
    ensemble::mode (UnknownMode)
        Mode [Leader Follower Observer Standalone ReadOnly] (as_str);
    ensemble::observed (Answer Part)
        End {reason code message} (why)
        Other {name what has_ended holds_up}
        Pod {name uid version has_no_disk mounts has_no_probe cpu_limit memory_limit container
            client_port tls node phase ready unready_since after_others other deleting finalizers
            due unschedulable makes_room node_trouble waiting running running_since was_started
            fails_probe restarts last_end revision image created owner owner_uid}
        Observed {name namespace now created maker intent sealed budget budget_strays change leaving
            updating services routes config_maps addresses identity backups last_backup evictions
            stalled znodes admins volumes zones barriers foreign strangers relabelled remembered
            disks members missing_rights} (serving leaders leader committed verify standalone lag
            copied ensemble)
        Intent [Known{0} Absent Unreadable{0}]
        Member {id workload pod claim address peer_service probe} (stage trouble new answer)
        Workload {name uid ensemble replicas revision failed_create unlabelled marked mark image
            service_links config_maps lacks};
    ensemble::observed::answer ()
        Probe [NotAsked Forbidden{0} Refused Unreachable{0} UsedUp{0} NotServing Answered{0}]
            (silence)
        Answer {id mode version zxid latency connections outstanding znodes config needs_sasl
            monitor} (votes)
        Monitor {quorum_size synced_followers synced_non_voting_followers synced_observers
            pending_syncs watches data_size uptime disk most_connections open_files most_files
            slow_write slow_sync ephemerals digest_mismatches};
    ensemble::observed::backups ()
        LastBackup {taken size place}
        Backups {suspended active due made next};
    ensemble::observed::foreign ()
        Foreign {object server field part by since}
        Part [Pod Value Rest]
        Stranger {pod owner}
        Relabelled {object label};
    ensemble::observed::identity ()
        Identity {since edited lacks};
    ensemble::observed::inspection ()
        Znodes {seen unseen}
        Unseen [Forbidden{0} Children{0 1} Rest]
        Znode {path children size is_open}
        Volume {path files used available}
        AdminReport {crowd ahead snapshot silent digests watches ephemerals}
        Share [Few Of{0 1} Unlisted{0}] (MANY)
        Crowd {address connections limit};
    ensemble::observed::maker ()
        Maker {name how reach has_namesake guessed is_counted wildcards without_pods rolling
            next_ids anonymous labels budgets properties}
        Reach [Service PodsOnly NoServer{0 1} OtherPort{0 1}]
        Budget {name servers lets_go}
        Properties {skips_acl opens_admin};
    ensemble::observed::quorum (voters)
        Unverified [NoLeader Unasked{0} TwoLeaders{0} NoConfig Missing{0} Differs{0} Unsynced{synced
            wanted}];
    ensemble::observed::route (PORTS)
        Route {servers selector ports needs_ready created};
    ensemble::observed::stage ()
        Stage [NoPod Pending Preparing Crashed Starting Unreachable{0} Looking Serving{0} Stopping
            Unknown];
    ensemble::observed::standing (back)
        Stand [Driven Settling Left Over];
    ensemble::observed::tls (Tls);
    ensemble::observed::trouble ()
        Trouble {what lasting fix};
    ensemble::right (listed)
        Right [Rule{verbs resource group} Unnamed{0}] (new is is_named);
    ensemble::server_id (InvalidServerId)
        ServerId (any get);
    ensemble::text (join servers count counted);
    ensemble::version (InvalidVersion)
        Version {0 1 2} (of_image);
    ensemble::zxid (InvalidZxid lag)
        Zxid {0} (epoch counter);
    error ()
        Exit [Success Failure Usage Unhealthy Deadline Interrupted Terminated]
        Kind [Refused Usage NotFound Unhealthy Deadline Interrupted Terminated Cluster BrokenPipe
            Internal]
        Error {kind message source hints lacks} (lacking exit);
    flags::common ()
        DryRun [None Client Server] (suffix);
    flags::ensemble ()
        Change {image image_pull_policy image_pull_secrets storage cpu cpu_limit memory heap
            jvm_flags config config_file service_type service_annotations
            load_balancer_source_ranges anti_affinity topology_keys topology_spread node_selector
            tolerations priority_class labels annotations pod_labels pod_annotations pod_template
            service_account network_policy} (over)
        EnsembleFlags {replicas observers storage_class ephemeral run_as_user change} (intent over);
    flags::fail_on ()
        FailOn [Warning Critical]
        Fails {exit_code fail_on};
    flags::parse (duration)
        User {0};
    health ()
        Health {summary findings};
    health::checks (GROUPS all);
    health::finding ()
        Severity [Critical Warning Info] (as_str)
        Finding {id severity servers what fix};
    health::review (review)
        Reviewed {group rule outcome}
        Outcome [Fine Found{0} Unknown{0} Skipped{0}];
    health::rule ()
        Source [Answers Members Latencies Intent Sets Disks Services Budgets Identity Backups Znodes
            Admins Clocks Counts Snapshots Digests Volumes Zones Events Policies Maker TheirServices
            TheirBudgets Properties Settled]
        Rule {id severity fine sees check} (anchor findings)
        Group {title is_of_status is_of_hand_made rules}
        Case {servers what fix severity};
    health::verdict ()
        Verdict [Healthy Degraded NoQuorum Unknown] (as_str)
        Summary {verdict leader leaders voters in_sync serving survives servers silent unseen_leader
            weighted counted} (line);
    manifest (build)
        Objects {intent budget network_policy services config stateful_sets};
    manifest::addresses (Addresses config_map read);
    manifest::config_map (BEFORE intent config seal);
    manifest::first_pod (disk pod volume);
    manifest::guard (budget);
    manifest::identity (ENSEMBLE DIGEST uuid password secret);
    manifest::pod (DATA template)
        Role<'static> {id founders config};
    manifest::restore (PORT READY claim pod)
        Filling<'static> {uuid zxid beside now size sha256};
    manifest::scheduling (affinity spread);
    manifest::services (peer election client kind selects);
    manifest::stateful_set (build);
    plan::create::begin (meant begin)
        Begin {identity seal_first taken_back lost}
        Identity [Keep New Restore{0}]
        Refusal [Strangers{0} ByHand{0} Rivals{0} Restoring Unreadable{0} Different{0}
            OtherSize{voters desired} DisksGone{left voters} Unfinished{left voters} Mixed{0}
            IdentityGone Ephemeral{0}];
    plan::create::founding (next)
        Waiting {began waited retried}
        Next [Wait{0} Seal Retry{0} Stop{0} Done{0}];
    plan::create::room (places)
        Node {cordoned labels taints memory cpu} (takes)
        Taint {key value effect};
    plan::disks ();
    plan::members::addresses (drifted next next_again);
    plan::members::scale (next)
        Goal {voters observers delete_data} (roles);
    plan::refusal ()
        Refusal [Unseen{0} Relabelled{0} Unreadable{0} Superseded{voters observers} NoQuorum{0}
            Unsynced{missing voters synced} Beside{missing voters synced} Scaling NoServer{0}
            NoMajority{id voters synced} Ending{id ending} StillThere{0} Busy{told driven why go_on
            back} TakenOver{0} Ended DisksGo{going voters lasting} Overtaken Drifted{0} Alone{0}
            Misled{0} OtherImage{0} Stuck{0} NoMonitor NoAddress{0}];
    plan::rolling::replace (next)
        Goal {id may_empty made_since};
    plan::rolling::restart (next)
        Whom [All These{0}];
    plan::rolling::update (next left)
        Changes {have desired intent objects templates same left disks};
    plan::run ()
        Run {acted changed intended marked applied grown emptied found version since elapsed
            leaderless barrier} (look did steady);
    plan::seed (next)
        Site {has_sets pods disks identity}
        Disk {uid going lost founded}
        Data [Unread Read Made Sent{0}]
        Next [Stop Wait{0} Read{0} Drop{0} Make Send{0} Commit{0} Swap{0} Fence{0} Start{0} GiveUp];
    plan::simulate (settle plan)
        Plan {steps waits};
    plan::step ()
        Next [Do{0} Wait{0} Refuse{0} Done]
        Step [Seal Intend{voters observers} Budget{servers} Start{servers} Reconfigure{join leave
            version via} Restate{server version via} Barrier{via} Stop{servers} Mark{servers}
            Restart{server serves leads} WriteIntent{changes desired} Apply{objects servers same}
            Grow{servers size} Empty{server force} Remove{services disks}]
        Reason [Quorum{0} Unsynced{0 1} Joining{0 1} Uncounted{synced wanted} Guard Template{0}
            Unready{0} Pending{0} Ending{0}];
    plan::turn (turn beside)
        Turn [Free GoesOn Overtakes Refused{0}];
    poll (signal Pace until within)
        Ended [Deadline{0} Interrupted Terminated];
    rights (rules verbs)
        Holder [User{0} Group{0} ServiceAccount{namespace name}]
        Rights [Here{0 1} Everywhere{0 1}];
    rights::need ()
        Need {resource right without why} (rule group_and_resource)
        Without [Fails Less];
    rights::verb ()
        Verb {name group place examples needs formats} (changes)
        Group [Change Look Other];
    ui (Cell Ui Line)
        Capture (stdout stdout_bytes stderr answer pretend_terminal);
    ui::format ()
        Format [Table Wide Json Yaml Name JsonPath{0} CustomColumns{0}]
        FormatError [NoPrinter{format allowed} NoTemplate File{0 1} JsonPath{0} Columns{0}] (meant);
    ui::format::age (age size bytes);
    ui::format::render ();
    ui::format::table ()
        Cell (unknown);
    ui::format::value (json yaml)
        RenderError [Json{0} Yaml{0}];
    ui::format::wrap (command message);
    ui::terminal ()
        UiOptions {color quiet yes}
        Ui (new capture capture_with data bytes status warning hint error confirm width)
        UiError [BrokenPipe Write{0}]
        PromptError [NotATerminal Read{0}];
    ui::terminal::escape (text line cell json);
    ui::terminal::progress ()
        Line {label state done bad};
    verbs (ALL named);
    verbs::backup (VERB run);
    verbs::check (VERB run)
        CheckArgs {name};
    verbs::clone (VERB);
    verbs::completion (VERB);
    verbs::connection_string (VERB run)
        ConnectionStringArgs {name};
    verbs::create (print VERB)
        CreateArgs {name dry_run};
    verbs::create::discard (discard);
    verbs::delete (VERB run)
        DeleteArgs {name};
    verbs::diff (VERB run)
        DiffArgs {name};
    verbs::exec (VERB run)
        ExecArgs {name};
    verbs::logs (VERB run)
        LogsArgs {name};
    verbs::rbac (VERB RbacArgs run);
    verbs::repair (VERB run)
        RepairArgs {name};
    verbs::replace (VERB run)
        ReplaceArgs {name};
    verbs::report (VERB run)
        ReportArgs {name};
    verbs::restart (VERB run)
        RestartArgs {name};
    verbs::restore (VERB);
    verbs::scale (VERB run)
        ScaleArgs {name};
    verbs::status (VERB run)
        StatusArgs {name all_namespaces selector sort_by chunk_size output no_headers no_logs watch
            wait timeout};
    verbs::update (VERB run);
    verbs::version (VERB run)
        VersionArgs {client};
    view (API_VERSION);
    view::answers ()
        AnswerList {ensemble items} (new)
        AnswerView (new)
        Said [Answer{0} Error{0}];
    view::backup (KIND parts)
        Subtree {path nodes bytes}
        LastBackupView {age_seconds size place}
        Source<'static> {name namespace uid taken_at version ensemble};
    view::check ()
        CheckResult [Ok Critical Warning Info Unknown Skipped]
        CheckedView {group id result servers message fix documentation} (before);
    view::connection ()
        Connection {name namespace connection_string hosts chroot external} (new)
        Host {host port service server};
    view::connection::files ();
    view::connection::objects (object)
        Kind [ConfigMap Secret];
    view::connection::shell ();
    view::connection::software ();
    view::diff ();
    view::log ()
        LogLine {server time level text} (new);
    view::preflight ()
        PreflightView {name namespace ready checks} (new has);
    view::schema (schemas);
    view::server ()
        ServerStatus {id role state reason member pod ready node lag clients latency_ms age_seconds
            zxid epoch outstanding watches znodes data_bytes version uptime_ms disk_bytes};
    view::status ()
        EnsembleStatus {name namespace verdict summary leader voters in_sync survives ready
            config_version version managed made_by age_seconds last_backup has_schedule servers
            findings} (new)
        FindingView {id severity servers message fix};
    view::status_list ();
    view::steps ();
    view::version ();
    zookeeper::admin (command snapshot)
        AdminError [Name{0} NotServing Command{0} Status{status text} Json{0} Http{0} Empty
            TimedOut{0} Broken{0}];
    zookeeper::copy::contents ()
        Contents {nodes ephemerals with_ttl bytes largest top of members} (below count);
    zookeeper::copy::exact (write)
        Exact {contents sessions zxid digest}
        Since {zxid transactions session incomplete} (last digest);
    zookeeper::copy::file ()
        BadSnapshot [Io{0} Malformed{0} Cut Seal Orphan{0} Behind]
        Writer<File> (new node end end_at)
        Reader<File> (new part unlisted digest)
        Digest {zxid value holds};
    zookeeper::copy::incoming ();
    zookeeper::copy::learner ();
    zookeeper::copy::log (each)
        BadLog [Io{0} Other Sum{0} Behind{0} Cut{0} Malformed{0 1}];
    zookeeper::copy::node (parent)
        Node {path data acl stat} (name is_within digest)
        Persisted {czxid mzxid ctime mtime version cversion aversion owner pzxid} (new has_ttl
            session);
    zookeeper::copy::parted (write);
    zookeeper::copy::replay ();
    zookeeper::copy::subtree (children);
    zookeeper::copy::transaction (follows)
        Transaction {session zxid time changes digest} (decode)
        Change [Create{path data acl owner cversion} Delete{0} Data{path data version} Acl{path acl
            version} Begin{0} End{0}];
    zookeeper::copy::tree ()
        Part [Session{0 1} Acl{0 1} Node{0} End]
        Head {sessions acls};
    zookeeper::error ()
        Code [SystemError RuntimeInconsistency DataInconsistency ConnectionLoss MarshallingError
            Unimplemented OperationTimeout BadArguments UnknownSession NewConfigNoQuorum
            ReconfigInProgress ApiError NoNode NoAuth BadVersion NoChildrenForEphemerals NodeExists
            NotEmpty SessionExpired InvalidCallback InvalidAcl AuthFailed SessionMoved NotReadOnly
            EphemeralOnLocalSession NoWatcher RequestTimeout ReconfigDisabled
            SessionClosedRequireSaslAuth QuotaExceeded ThrottledOp Unknown{0}] (ALL number meaning)
        SessionError [Server{0} SessionExpired SessionMoved NotServing ConnectionLost{during source}
            DeadlinePassed{during within} Malformed{during source} Unusable]
            (leaves_outcome_unknown)
        BadReply [Field{0} Length{0} Xid{expected got} Config{0}];
    zookeeper::four_letter::ask (ask begin)
        Silence [Refused{0} Empty NotServing NotWhitelisted TimedOut Broken{0}];
    zookeeper::four_letter::complete ();
    zookeeper::four_letter::conf ();
    zookeeper::four_letter::cons ()
        Connection {client fields} (session);
    zookeeper::four_letter::lines ();
    zookeeper::four_letter::mntr (is_whole);
    zookeeper::four_letter::small ();
    zookeeper::four_letter::srvr ()
        Latency {min avg max};
    zookeeper::four_letter::stat ();
    zookeeper::four_letter::word (UnknownWord)
        Word [Ruok Srvr Stat Mntr Conf Cons Envi Isro Dirs Dump Hash Wchs Wchc Wchp Srst Crst] (ALL
            as_str meaning);
    zookeeper::http (NotHttp response)
        Response {status date body};
    zookeeper::message ()
        Request<'static> [Ping AuthDigest{user password} Create{path data acl mode} Delete{path
            version} Exists{path} GetData{path} SetData{path data version} GetAcl{path} SetAcl{path
            acl version} GetChildren2{path} GetAllChildrenNumber{path} Sync{path} Multi{0}
            Reconfig{0} CloseSession] (name)
        CreateMode [Persistent Ephemeral PersistentSequential EphemeralSequential]
        Reconfig {change expected_version}
        Change [Incremental{joining leaving} Members{0}];
    zookeeper::message::batch (refused)
        Batch (add count size);
    zookeeper::message::record ()
        Stat {czxid mzxid ctime mtime version cversion aversion ephemeral_owner data_length
            num_children pzxid}
        Acl {perms scheme id} (READ CREATE DELETE ALL world)
        Credentials {id password}
        SessionPassword (new);
    zookeeper::message::reply (nothing path stat data children acl)
        Connected {timeout_ms credentials read_only} (decode);
    zookeeper::session ()
        ConnectOptions {session_timeout deadline resume last_zxid_seen read_only}
        Session<DuplexStream> (create delete exists get_data set_data get_children2 multi sync
            reconfig close connect timeout credentials last_zxid_seen);
    zookeeper::wire ()
        Malformed [Truncated{needed left} Length{0} Text Kind{0}]
        Encoder (int long bool buffer ustring bytes)
        Decoder<'static> (new is_empty left int long bool buffer ustring);
}
