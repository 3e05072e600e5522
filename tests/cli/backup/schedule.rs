//! `backup --schedule`, its earlier form that only prints, and `--keep`, which its jobs use.

use std::fs;
use std::path::Path;

use kubectl_zk::testing::Exit;
use serde_json::json;

use crate::fake::World;
use crate::subprocess::run;

#[test]
fn prints_the_cron_job() {
    let image = "kubectl-zk:0.1.0";
    let said = run(&[
        "backup", "schedule", "zk", "--at", "@daily", "--claim", "backups", "--image", image,
    ]);
    // The Role is that of `rbac backup --ensemble zk`.
    let job = said.split("---\n").find(|it| it.contains("CronJob"));
    let job = job.unwrap().replace("--- stderr", "");
    insta::assert_snapshot!(job, @r#"
    apiVersion: batch/v1
    kind: CronJob
    metadata:
      annotations:
        kubectl-zk/declared: "{\"image\":\"kubectl-zk:0.1.0\"}"
      labels:
        app.kubernetes.io/managed-by: kubectl-zk
      name: zk-backup
      namespace: default
    spec:
      concurrencyPolicy: Forbid
      jobTemplate:
        spec:
          activeDeadlineSeconds: 21600
          backoffLimit: 2
          template:
            metadata:
              labels:
                app.kubernetes.io/managed-by: kubectl-zk
                app.kubernetes.io/name: kubectl-zk
            spec:
              containers:
              - command:
                - kubectl-zk
                - backup
                - zk
                - -n
                - default
                - -o
                - /backups
                - --record
                - --keep=7
                image: kubectl-zk:0.1.0
                livenessProbe:
                  exec:
                    command:
                    - kubectl-zk
                    - --version
                  failureThreshold: 10000
                  initialDelaySeconds: 600
                  periodSeconds: 600
                  timeoutSeconds: 10
                name: backup
                readinessProbe:
                  exec:
                    command:
                    - kubectl-zk
                    - --version
                  failureThreshold: 10000
                  initialDelaySeconds: 86400
                  periodSeconds: 86400
                  timeoutSeconds: 10
                resources:
                  limits:
                    memory: 1Gi
                  requests:
                    cpu: 100m
                    memory: 64Mi
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop:
                    - ALL
                  readOnlyRootFilesystem: true
                terminationMessagePolicy: FallbackToLogsOnError
                volumeMounts:
                - mountPath: /backups
                  name: backups
              restartPolicy: Never
              securityContext:
                fsGroup: 1000
                fsGroupChangePolicy: OnRootMismatch
                runAsGroup: 1000
                runAsNonRoot: true
                runAsUser: 1000
                seccompProfile:
                  type: RuntimeDefault
              serviceAccountName: zk-backup
              volumes:
              - name: backups
                persistentVolumeClaim:
                  claimName: backups
      schedule: "@daily"
    "#);
}

#[tokio::test(start_paused = true)]
async fn invalid_flags_are_refused() {
    let mut said = String::new();
    for flags in [
        "--at daily --claim backups --image zk",
        "--at @daily --claim B --image zk",
        "--at @daily --claim backups --image IMAGE",
        "--at @daily --claim backups --image zk --keep 0",
    ] {
        let outcome = World::default()
            .zk(&format!("backup schedule zk {flags}"))
            .await;
        assert_eq!(outcome.exit, Exit::Usage);
        said += outcome.stderr.lines().next().unwrap();
        said += "\n";
    }
    for flags in [
        "@daily --to pvc/a",
        "@daily --to backups --image zk",
        "@daily --to pvc/a --image zk --s3-secret s3",
        "none --to pvc/a",
    ] {
        let outcome = World::default()
            .zk(&format!("backup zk --schedule {flags}"))
            .await;
        assert_eq!(outcome.exit, Exit::Usage);
        said.extend([outcome.stderr.lines().next().unwrap(), "\n"]);
    }
    insta::assert_snapshot!(said, @r#"
    error: invalid argument "daily" for "--at" flag: five fields are needed, as in "0 3 * * *", or @daily
    error: invalid argument "B" for "--claim" flag: an object name may contain only lower-case letters, digits, '-' and '.'
    error: "IMAGE" is not a valid image name
    error: invalid argument "0" for "--keep" flag: expected a number, 1 or more
    error: --schedule needs --image, because only a released binary has a default image
    error: invalid argument "backups" for "--to" flag: expected pvc/CLAIM or s3://BUCKET/FOLDER/
    error: --s3-endpoint and --s3-secret need --to s3://BUCKET/FOLDER/
    error: --schedule none takes none of --to, --image and --unset
    "#);
}

const SCHEDULE: &str = "backup zk --schedule @daily --to s3://b/zk --image zk:1";

#[tokio::test(start_paused = true)]
async fn made_shown_and_ended() {
    let world = World::with_zk().await;
    let (before, made) = (world.api.names(), world.zk(SCHEDULE).await);
    let said = made.succeeded().stderr.lines().next().unwrap();
    insta::assert_snapshot!(said, @r#"ensemble/zk: backups are scheduled at "@daily" to s3://b/zk/, with --keep=7 --timeout=600s"#);
    let shown = world.zk("status zk").await.stdout;
    assert!(shown.contains("\nlast backup: none yet\n\n"), "{shown}");
    let file = tempfile::NamedTempFile::new().unwrap();
    let file = file.path().display();
    world
        .zk(&format!("backup zk -o {file} --record"))
        .await
        .succeeded();
    for verb in ["status", "check"] {
        let shown = world.zk(&format!("{verb} zk")).await.stdout;
        let line = shown
            .lines()
            .take_while(|it| !it.is_empty())
            .last()
            .unwrap();
        let sizes = [" bytes", "Ki"].map(|unit| format!("{unit}, {file}"));
        assert!(
            line.starts_with("last backup: ") && sizes.iter().any(|it| line.ends_with(it)),
            "{shown}"
        );
        world.zk(&format!("{verb} zk -o json")).await.succeeded();
    }
    world.api.store(|store| {
        store.change("cronjobs", "zk-backup", |it| {
            it["status"]["lastScheduleTime"] = "2099-01-01T00:00:00Z".into();
        });
    });
    let late = world.zk("status zk").await.stdout;
    assert!(
        late.contains("warning: the last scheduled backup was not made"),
        "{late}"
    );
    insta::assert_snapshot!(world.zk("backup zk --schedule none").await, @"
    exit 0
    --- stdout
    rolebinding.rbac.authorization.k8s.io/zk-backup:serviceaccount:default:zk-backup deleted
    role.rbac.authorization.k8s.io/zk-backup deleted
    serviceaccount/zk-backup deleted
    configmap/zk-backup deleted
    cronjob.batch/zk-backup deleted
    --- stderr
    the backups that were made stay
    ");
    assert_eq!(world.api.names(), before);
    world.zk("backup zk --schedule none").await.succeeded();
}

#[tokio::test(start_paused = true)]
async fn its_jobs_are_admitted_and_scheduled_as_the_servers_are() {
    let world = World::default();
    let create = "create zk --run-as-user none --image-pull-secret registry --toleration zk --node-selector disk=ssd \
        --label team=a --annotation owner=b --pod-label sidecar.istio.io/inject=false --pod-annotation linkerd.io/inject=disabled";
    world.zk(create).await.succeeded();
    let line = format!("{SCHEDULE} --ephemeral-storage 4Gi");
    world.zk(&line).await.succeeded();
    let job = world.api.object("cronjobs", "zk-backup").unwrap();
    assert_eq!(job["metadata"]["labels"]["team"], "a");
    assert_eq!(job["metadata"]["annotations"]["owner"], "b");
    let pod = &job["spec"]["jobTemplate"]["spec"]["template"];
    let labels = json!({"app.kubernetes.io/managed-by": "kubectl-zk", "app.kubernetes.io/name": "kubectl-zk",
        "sidecar.istio.io/inject": "false", "team": "a"});
    assert_eq!(pod["metadata"]["labels"], labels);
    assert_eq!(
        pod["metadata"]["annotations"]["linkerd.io/inject"],
        "disabled"
    );
    let server = world.api.object("statefulsets", "zk-server-1").unwrap();
    for field in [
        "securityContext",
        "imagePullSecrets",
        "tolerations",
        "nodeSelector",
    ] {
        let servers = &server["spec"]["template"]["spec"][field];
        assert!(
            !servers.is_null() && pod["spec"][field] == *servers,
            "{field}"
        );
    }
    for bound in ["requests", "limits"] {
        assert_eq!(
            pod["spec"]["containers"][0]["resources"][bound]["ephemeral-storage"],
            "4Gi"
        );
    }
    let dry = format!("{line} --dry-run");
    let printed = world.zk(&dry).await;
    assert!(
        printed.stdout.contains("disk: ssd") && printed.stderr.is_empty(),
        "{printed}"
    );
    let without = World::default().zk(&dry).await;
    assert!(
        without
            .succeeded()
            .stderr
            .contains("the jobs run as user 1000"),
        "{without}"
    );
}

#[tokio::test(start_paused = true)]
async fn it_outlives_its_ensemble() {
    let world = World::with_zk().await;
    world.zk(SCHEDULE).await.succeeded();
    let deleted = world.zk("delete zk --yes --delete-data").await;
    assert!(
        deleted
            .succeeded()
            .stderr
            .contains("backup zk --schedule none"),
        "{deleted}"
    );
    assert!(world.api.object("configmaps", "zk-backup").is_some());
    assert_eq!(world.zk("status").await.stdout, "");
    world
        .zk("restore zk --from tests/cli/restore/zk.tgz")
        .await
        .succeeded();
}

#[tokio::test(start_paused = true)]
async fn an_unrelated_object_of_the_same_name_is_untouched() {
    let world = World::with_zk().await;
    world.zk("create zk-backup").await.succeeded();
    world.api.reset();
    for line in [SCHEDULE, "backup zk --schedule none"] {
        let said = world.zk(line).await;
        assert!(
            said.failed().stderr.contains("configmap/zk-backup exists"),
            "{said}"
        );
    }
    assert_eq!(world.api.changes().trim(), "");
}

fn names(folder: &Path) -> Vec<String> {
    let files = fs::read_dir(folder).unwrap();
    let name = |file: std::io::Result<fs::DirEntry>| file.unwrap().file_name();
    let mut names: Vec<String> = files
        .map(|file| name(file).into_string().unwrap())
        .collect();
    names.sort();
    names
}

/// Each of two concurrent backups sees the other's file.
#[tokio::test(start_paused = true)]
async fn concurrent_pruning_keeps_a_backup() {
    let (world, folder) = (World::with_zk().await, tempfile::tempdir().unwrap());
    let line = format!("backup zk {}/ --keep 1", folder.path().display());
    let (first, second) = tokio::join!(world.zk(&line), world.zk(&line));
    first.succeeded();
    second.succeeded();
    assert!(!names(folder.path()).is_empty(), "{first}{second}");
}

/// Only finished backups of this ensemble are deleted: not what another job is writing, what somebody renamed, nor another ensemble's.
#[tokio::test(start_paused = true)]
async fn the_newest_are_kept() {
    let world = World::with_zk().await;
    let folder = tempfile::tempdir().unwrap();
    let file = |name: &str| folder.path().join(name);
    let backup = world.zk("backup zk -o -").await.succeeded().bytes.clone();
    for name in [
        ".kubectl-zk-x",
        "renamed.tgz",
        "zk-backup-20200101-000001.tgz",
        "zk-backup-20200101-000002.tgz",
    ] {
        fs::write(file(name), &backup).unwrap();
    }
    let others = "tests/cli/restore/zk.tgz";
    fs::copy(others, file("zk-backup-30000101-000000.tgz")).unwrap();
    fs::write(file("notes.txt"), "of the same folder").unwrap();
    let place = folder.path().display();
    let before = names(folder.path());
    let planned = world
        .zk(&format!("backup zk -o {place} --keep 2 --dry-run"))
        .await;
    let planned = &planned.succeeded().stderr;
    assert_eq!(planned.matches("would delete ").count(), 1, "{planned}");
    assert!(
        planned.contains("20200101-000001.tgz (dry run)"),
        "{planned}"
    );
    assert_eq!(names(folder.path()), before);
    world
        .zk(&format!("backup other -o {place} --dry-run"))
        .await
        .failed();
    let outcome = world.zk(&format!("backup zk -o {place} --keep 2")).await;
    let said = &outcome.succeeded().stderr;
    assert_eq!(said.matches("deleted ").count(), 1, "{said}");
    assert_eq!(names(folder.path()).len(), 6);
    let young = world
        .zk(&format!("backup zk -o {place} --keep 1 --keep-days 1"))
        .await;
    assert!(!young.succeeded().stderr.contains("deleted "), "{young}");
    let outcome = world.zk(&format!("backup zk -o {place} --keep 1")).await;
    outcome.succeeded();
    let left = names(folder.path());
    assert_eq!(left[..3], [".kubectl-zk-x", "notes.txt", "renamed.tgz"]);
    assert!(left.len() == 5 && left[3].starts_with("zk-backup-2"));
    assert_eq!(left[4], "zk-backup-30000101-000000.tgz");
    let outcome = world.zk("backup zk -o zk.tgz --keep 1").await;
    insta::assert_snapshot!(outcome.stderr, @"error: --keep needs an existing folder, not zk.tgz");
    let outcome = world.zk("backup zk nightly").await;
    assert!(outcome.stderr.contains("there is no folder nightly"));
}

#[tokio::test(start_paused = true)]
async fn printed_roles_may_read_the_schedule() {
    for line in ["rbac", "rbac status", "rbac check"] {
        let role = World::default().zk(line).await;
        assert!(role.succeeded().stdout.contains("- cronjobs"), "{role}");
    }
}

#[tokio::test(start_paused = true)]
async fn status_says_that_it_could_not_read_the_schedule() {
    let world = World::with_zk().await;
    world.zk(SCHEDULE).await.succeeded();
    assert_eq!(world.zk("status zk").await.stderr, "");
    world.api.deny("get cronjobs.batch");
    for line in ["status zk", "status", "status zk -o json"] {
        let shown = world
            .zk(&format!("{line} --exit-code --fail-on warning"))
            .await;
        assert!(
            shown.succeeded().stderr.contains("(get cronjobs)"),
            "{shown}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_repeated_command_keeps_what_its_flags_omit() {
    let world = World::with_zk().await;
    let flags = || {
        let record = world.api.object("configmaps", "zk-backup").unwrap();
        let record = record["data"]["schedule"].as_str().unwrap();
        let record: serde_json::Value = serde_json::from_str(record).unwrap();
        let flags = record["flags"].as_array().unwrap().iter();
        flags
            .map(|it| it.as_str().unwrap())
            .collect::<Vec<_>>()
            .join(" ")
    };
    let all = "--keep 90 --keep-days 30 --compression zstd --timeout 1h --ephemeral-storage 2Gi \
               --s3-endpoint http://localhost:1 --service-account-annotation a=b";
    world.zk(&format!("{SCHEDULE} {all}")).await.succeeded();
    let expected = flags().replace("@daily", "@hourly");
    for line in [
        &SCHEDULE.replace("@daily", "@hourly"),
        "backup zk --schedule @hourly",
    ] {
        let outcome = world.zk(line).await;
        assert_eq!(flags(), expected, "{}", outcome.succeeded());
    }
    let line = "backup zk --schedule @daily --unset keep-days --unset s3-endpoint --keep 5 \
                --service-account-annotation c=d";
    world.zk(line).await.succeeded();
    assert_eq!(
        flags(),
        "--schedule @daily --to=s3://b/zk/ --image=zk:1 --ephemeral-storage=2Gi \
         --service-account-annotation=a=b --service-account-annotation=c=d --keep=5 \
         --compression=zstd --timeout=3600s"
    );
    let both = world.zk("backup zk --schedule @daily --keep 1 --unset keep");
    assert_eq!(both.await.exit, Exit::Usage);
}
