//! Neither `--keep` nor `report -o` destroys a good backup.

use std::fs;

use kubectl_zk::error::Exit;

use crate::backup::samples::BACKUP;
use crate::backup::samples::Scratch;
use crate::fake::World;

#[tokio::test(start_paused = true)]
async fn a_damaged_backup_does_not_count_for_retention() {
    let world = World::with_zk().await;
    let folder = tempfile::tempdir().unwrap();
    let back_up = async || {
        let outcome = world
            .zk(&format!("backup zk {}/ --keep 2", folder.path().display()))
            .await;
        (
            outcome
                .succeeded()
                .stderr
                .split([' ', ':'])
                .nth(1)
                .unwrap()
                .to_owned(),
            outcome.stderr,
        )
    };
    let (good, _) = back_up().await;
    let (cut, _) = back_up().await;
    let bytes = fs::read(&cut).unwrap();
    fs::write(&cut, &bytes[..bytes.len() - 4]).unwrap();
    let (_, stderr) = back_up().await;
    assert!(
        stderr.contains("is not deleted: it is a gzip file that is cut short"),
        "{stderr}"
    );
    assert!(fs::exists(&good).unwrap());
    back_up().await;
    assert!(!fs::exists(&good).unwrap());
}

#[tokio::test(start_paused = true)]
async fn a_report_is_private_and_replaces_no_backup() {
    let world = World::with_zk().await;
    let scratch = Scratch::new(
        BACKUP,
        "echo old | tee open >target; chmod 644 open; ln open twin; ln -s target link; mkdir folder",
    );
    let report = async |name| {
        world
            .zk(&format!("report zk -o {}", scratch.path(name).display()))
            .await
    };
    for name in ["open", "open", "link", "folder"] {
        report(name).await.succeeded();
    }
    assert_eq!(
        scratch
            .run("stat -c %a open link folder/zk-report-*; cat twin target")
            .1,
        "600\n600\n600\nold\nold\n"
    );
    assert!(
        report("original")
            .await
            .failed()
            .stderr
            .contains("may be a backup")
    );
    assert_eq!(
        fs::read(scratch.path("original")).unwrap(),
        fs::read(BACKUP).unwrap()
    );
    assert_eq!(world.zk("report zk -o json").await.exit, Exit::Usage);
}
