//! What a release takes from the repository: line endings, the addresses in krew's manifest, and the release notes.

#![expect(clippy::unwrap_used, reason = "a test fails by it")]

use std::fs;
use std::path::Path;
use std::process::Command;

/// The standard output, or the standard error if it fails.
fn run(command: &mut Command) -> Result<String, String> {
    let output = command.output().unwrap();
    if output.status.success() {
        Ok(String::from_utf8(output.stdout).unwrap())
    } else {
        Err(String::from_utf8(output.stderr).unwrap())
    }
}

#[test]
fn git_as_configured_on_windows_changes_no_byte() {
    let (clone, checkout) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let files = [
        ".gitattributes",
        "src/manifest/files/start.sh",
        "src/manifest/files/logback.xml",
        "tests/wire/3.9.5/admin-ruok.bin",
        "tests/cli/restore/zk.tgz",
    ];
    for file in files {
        let copy = clone.path().join(file);
        fs::create_dir_all(copy.parent().unwrap()).unwrap();
        fs::copy(file, copy).unwrap();
    }
    let prefix = format!("--prefix={}/", checkout.path().display());
    for words in [
        &["init"][..],
        &["add", "."],
        &["checkout-index", "--all", &prefix],
    ] {
        let mut git = Command::new("git");
        git.env_clear()
            .env("PATH", env!("PATH"))
            .current_dir(&clone);
        run(git.args(["-c", "core.autocrlf=true"]).args(words)).unwrap();
    }
    for file in files {
        let is_same = fs::read(file).unwrap() == fs::read(checkout.path().join(file)).unwrap();
        assert!(is_same, "{file}");
    }
}

fn krew(out: &Path, repository: &str, flags: &[&str]) -> Result<String, String> {
    let mut krew = Command::new("hack/krew");
    krew.env("GITHUB_REPOSITORY", repository)
        .env("SOURCE_DATE_EPOCH", "1");
    krew.args(["--no-build", "--out"]).arg(out);
    run(krew.arg("--manifest").arg(out.join("zk.yaml")).args(flags))
}

#[test]
fn the_krew_manifest_names_the_repository_that_releases_it() {
    let out = tempfile::tempdir().unwrap();
    let (out, archive) = (out.path(), "kubectl-zk_linux_amd64.tar.gz");
    fs::write(out.join(archive), "an archive").unwrap();
    let manifest = |repository| {
        krew(out, repository, &["--version", "v1.2.3"]).unwrap();
        fs::read_to_string(out.join("zk.yaml")).unwrap()
    };
    let (released, home) = (manifest("example/zk"), "https://github.com/example/zk");
    assert!(
        released.contains(&format!("homepage: {home}\n")),
        "{released}"
    );
    assert!(released.contains(&format!("uri: {home}/releases/download/v1.2.3/{archive}\n")));
    assert!(!manifest("").contains("://github.com"));
    let template = krew(out, "example/zk", &["--template"]).unwrap();
    assert_eq!(
        template.matches(home).count(),
        template.matches("https://").count()
    );
    for (repository, flag) in [("", "--all"), ("", "--template"), ("a|b", "--template")] {
        assert!(
            krew(out, repository, &[flag])
                .unwrap_err()
                .contains("OWNER/NAME")
        );
    }
}

#[test]
fn a_release_needs_its_section_of_the_changelog_before_anything_is_built() {
    let changelog = tempfile::NamedTempFile::new().unwrap();
    let text = "## [Unreleased]\nlater\n## [0.3.0]\n\n## [0.2.0] - 2027-01-01\nthis\n## [0.1.0]\nearlier\n";
    fs::write(&changelog, text).unwrap();
    let notes = |tag| {
        run(Command::new("hack/release-notes")
            .arg(tag)
            .arg(changelog.path()))
    };
    assert_eq!(notes("v0.2.0").unwrap(), "this\n");
    for tag in ["v0.3.0", "v0.4.0"] {
        assert!(notes(tag).unwrap_err().contains("no section"));
    }
    let workflow = fs::read_to_string(".github/workflows/release.yml").unwrap();
    let workflow: serde_json::Value = serde_saphyr::from_str(&workflow).unwrap();
    let jobs = &workflow["jobs"];
    assert!(
        jobs["notes"]["steps"]
            .to_string()
            .contains("hack/release-notes")
    );
    assert!(jobs["ci"]["needs"] == "notes" && jobs["build"]["needs"] == "ci");
}
