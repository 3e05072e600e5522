//! Tests the release scripts, and checks that the GitHub workflows match the repository.

#![expect(clippy::unwrap_used, reason = "a test fails by it")]

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;

use serde_json::Value;

use crate::sources::sources;

/// The image that the repository `Example/ZK` releases.
const IMAGE: &str = concat!("ghcr.io/example/zk:", env!("CARGO_PKG_VERSION"));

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
    let workflow = workflow("release.yml");
    let jobs = &workflow["jobs"];
    assert!(
        jobs["notes"]["steps"]
            .to_string()
            .contains("hack/release-notes")
    );
    assert!(jobs["ci"]["needs"] == "notes" && jobs["build"]["needs"] == "ci");
}

fn read(path: impl AsRef<Path>) -> String {
    fs::read_to_string(path).unwrap()
}

fn file_names(directory: impl AsRef<Path>) -> BTreeSet<String> {
    let entries = fs::read_dir(directory).unwrap();
    entries
        .map(|it| it.unwrap().file_name().into_string().unwrap())
        .collect()
}

fn workflow(name: &str) -> Value {
    serde_saphyr::from_str(&read(format!(".github/workflows/{name}"))).unwrap()
}

/// Returns the shell commands of a job's steps.
fn commands(job: &Value) -> Vec<&str> {
    let steps = job["steps"].as_array().into_iter().flatten();
    steps.filter_map(|it| it["run"].as_str()).collect()
}

fn all_commands() -> Vec<String> {
    let mut all = Vec::new();
    for name in file_names(".github/workflows") {
        let workflow = workflow(&name);
        let jobs = workflow["jobs"].as_object().unwrap().values();
        all.extend(jobs.flat_map(commands).map(str::to_owned));
    }
    assert!(all.len() > 20, "{all:?}");
    all
}

#[test]
fn workflows_leave_packages_and_logic_to_scripts() {
    for command in all_commands() {
        for text in ["\n", "make ", "apt-get ", "cargo install", "component add"] {
            assert!(!command.contains(text), "move this to a script: {command}");
        }
    }
    let jobs = &workflow("ci.yml")["jobs"];
    assert!(commands(&jobs["test"]).contains(&".ci/run lint test-fast"));
    assert!(commands(&jobs["bed"]).contains(&".ci/run"));
}

#[test]
fn workflows_call_scripts_and_make_targets_that_exist() {
    let makefile = read("Makefile");
    for command in all_commands() {
        let mut words = command.split(' ');
        let program = words.next().unwrap();
        if program.contains('/') {
            let mode = fs::metadata(program).map(|it| it.permissions().mode());
            assert!(mode.is_ok_and(|it| it & 0o100 != 0), "{command}");
        }
        if program == ".ci/run" {
            for target in words {
                assert!(makefile.contains(&format!("\n{target}:")), "{command}");
            }
        }
    }
}

#[test]
fn workflows_use_one_rust_version() {
    let ci = workflow("ci.yml");
    let container = ci["jobs"]["test"]["container"]["image"].as_str().unwrap();
    for name in file_names(".github/workflows") {
        let workflow = workflow(&name);
        let version = workflow["env"]["RUSTUP_TOOLCHAIN"].as_str().unwrap();
        assert!(container.starts_with(&format!("rust:{version}-")), "{name}");
    }
}

#[test]
fn each_slow_tier_has_a_schedule_and_a_manual_trigger() {
    let workflow = workflow("scheduled.yml");
    let triggers = &workflow["on"];
    for (index, job, tier) in [(0, "full", "test-full"), (1, "soak", "soak")] {
        let job = &workflow["jobs"][job];
        let cron = triggers["schedule"][index]["cron"].as_str().unwrap();
        let condition = format!("(github.event.schedule == '{cron}' || inputs.tier == '{tier}')");
        assert!(job["if"].as_str().unwrap().ends_with(&condition), "{tier}");
        assert!(commands(job).contains(&format!(".ci/run {tier}").as_str()));
        assert_eq!(
            triggers["workflow_dispatch"]["inputs"]["tier"]["options"][index],
            tier
        );
    }
    assert_eq!(workflow["env"]["AREA"], "${{ inputs.area }}");
    assert_eq!(workflow["env"]["SEED"], "${{ inputs.seed }}");
}

#[test]
fn binaries_are_published_after_the_full_tier_and_the_image() {
    let jobs = &workflow("release.yml")["jobs"];
    for pair in ["ci", "build", "package", "image", "publish"].windows(2) {
        assert_eq!(jobs[pair[1]]["needs"], pair[0]);
    }
    assert_eq!(jobs["ci"]["with"]["full"], true);
    assert!(commands(&workflow("ci.yml")["jobs"]["bed"]).contains(&".ci/run lint test-full"));
    assert_eq!(
        commands(&jobs["image"]),
        ["hack/release-push dist", "hack/release-chart"]
    );
    assert_eq!(jobs["image"]["permissions"]["packages"], "write");
}

#[test]
fn the_image_is_named_after_the_repository_and_the_version() {
    let image = |repository, tag| {
        let mut script = Command::new("hack/release-image");
        run(script.env("GITHUB_REPOSITORY", repository).arg(tag))
    };
    let tag = concat!("v", env!("CARGO_PKG_VERSION"));
    assert_eq!(image("Example/ZK", tag).unwrap().trim(), IMAGE);
    assert!(
        image("Example/ZK", "v0.0.0")
            .unwrap_err()
            .contains("Cargo.toml")
    );
    for repository in ["", "zk", "example/.zk", "example/zk-"] {
        assert!(image(repository, tag).unwrap_err().contains("OWNER/NAME"));
    }
}

/// Replaces the toolchain. The binary that `cargo build` writes lists the variables of its build.
const STUBS: &str = r#"
rustup() { :; }
helm() {
    echo "helm $*"
    if [[ $1 == package ]]; then cat "$2/values.yaml"; fi
}
git() { echo 1735689600; }
rustc() { echo 'host: aarch64-apple-darwin'; }
otool() { printf '%s:\n\t%s (compatibility version 1.0.0)\n' "$2" "$LIBRARY"; }
codesign() {
    if [[ $1 == --verify ]]; then grep -q signed "$2"; else echo signed >>"${*: -1}"; fi
}
cargo() {
    local out=$CARGO_TARGET_DIR/dist/x86_64-apple-darwin/dist crate=$CARGO_HOME/registry/src/index/a-1.0.0
    case $1 in
        fetch) mkdir -p "$crate" && echo text >"$crate/LICENSE" ;;
        tree) echo a v1.0.0 ;;
        build) mkdir -p "$out" && env | grep '^KUBECTL_ZK_.*=.' >"$out/kubectl-zk" ;;
    esac
}
"#;

fn with_stubs(script: &str, work: &Path) -> Command {
    fs::write(work.join("stubs"), STUBS).unwrap();
    let mut command = Command::new(script);
    command
        .env_clear()
        .env("PATH", env!("PATH"))
        .env("BASH_ENV", work.join("stubs"))
        .env("CARGO_HOME", work.join("cargo"))
        .env("CARGO_TARGET_DIR", work.join("target"))
        .env("GITHUB_REPOSITORY", "Example/ZK");
    command
}

#[test]
fn the_published_chart_names_the_published_image() {
    let work = tempfile::tempdir().unwrap();
    let calls = run(&mut with_stubs("hack/release-chart", work.path())).unwrap();
    let (repository, version) = IMAGE.split_once(':').unwrap();
    for text in [
        format!("  repository: {repository}\n"),
        format!("--version {version} --app-version {version} "),
        format!("kubectl-zk-{version}.tgz oci://{repository}/charts\n"),
    ] {
        assert!(calls.contains(&text), "{text}: {calls}");
    }
}

#[test]
fn the_image_has_the_licences() {
    let work = tempfile::tempdir().unwrap();
    let (binary, image) = (work.path().join("binary"), work.path().join("image.tar"));
    // The header of a static program for amd64.
    let mut header = [0; 64];
    header[..4].copy_from_slice(b"\x7fELF");
    header[18] = 0x3E;
    fs::write(&binary, header).unwrap();
    let third_party = || {
        let mut build = with_stubs("image/plugin/build", work.path());
        run(build
            .env("SSL_CERT_FILE", "/dev/null")
            .arg(&binary)
            .arg(IMAGE)
            .arg(&image))
        .unwrap();
        let script = r#"tar -xOf "$0" --wildcards '*.tar' | tar -xO licenses/LICENSE licenses/THIRD-PARTY-LICENSES"#;
        let both = run(Command::new("sh").args(["-c", script]).arg(&image)).unwrap();
        let own = fs::read_to_string("LICENSE").unwrap();
        both.strip_prefix(&own).unwrap().to_owned()
    };
    assert!(third_party().contains("=== a 1.0.0\n\ntext"));
    fs::write(work.path().join("THIRD-PARTY-LICENSES"), "released").unwrap();
    assert_eq!(third_party(), "released");
}

/// Runs `hack/release-build` for a macOS binary that links this library, and returns the binary.
fn build_for_macos(library: &str) -> Result<String, String> {
    let work = tempfile::tempdir().unwrap();
    let mut build = with_stubs("hack/release-build", work.path());
    build.env("LIBRARY", library).arg("x86_64-apple-darwin");
    run(build.arg(work.path())).map(|_| read(work.path().join("kubectl-zk")))
}

#[test]
fn a_release_build_sets_the_variables_that_the_code_reads() {
    let binary = build_for_macos("/usr/lib/libSystem.B.dylib").unwrap();
    assert!(binary.contains(&format!("_IMAGE={IMAGE}\n")), "{binary}");
    let set: BTreeSet<&str> = binary
        .lines()
        .filter_map(|it| Some(it.split_once('=')?.0))
        .collect();
    let sources = sources();
    let used: BTreeSet<&str> = sources
        .iter()
        .flat_map(|it| it.text.split("option_env!(\"").skip(1))
        .filter_map(|it| it.split('"').next())
        .collect();
    assert_eq!(set, used);
}

#[test]
fn a_macos_binary_is_signed_and_links_only_system_libraries() {
    let binary = build_for_macos("/System/Library/Security").unwrap();
    assert!(binary.ends_with("signed\n"), "{binary}");
    let error = build_for_macos("/opt/homebrew/lib/libzstd.dylib").unwrap_err();
    assert!(error.contains("libzstd"), "{error}");
}

#[test]
fn the_build_matrix_is_packaged_with_images_and_checksums() {
    let work = tempfile::tempdir().unwrap();
    let (work, release) = (work.path(), workflow("release.yml"));
    let matrix = &release["jobs"]["build"]["strategy"]["matrix"]["include"];
    for entry in matrix.as_array().unwrap() {
        let directory = work.join(format!("binary-{}", entry["platform"].as_str().unwrap()));
        // An ELF header without program headers counts as a static binary.
        let mut binary = [0; 64];
        binary[..4].copy_from_slice(b"\x7fELF");
        let is_arm = entry["target"].as_str().unwrap().starts_with("aarch64-");
        binary[18] = if is_arm { 0xB7 } else { 0x3E };
        fs::create_dir(&directory).unwrap();
        fs::write(directory.join("kubectl-zk"), binary).unwrap();
    }
    let out = work.join("dist");
    run(with_stubs("hack/release-package", work).arg(work).arg(&out)).unwrap();

    let shell = |line: &str| run(Command::new("sh").args(["-c", line]).current_dir(&out)).unwrap();
    let checked = shell("sha256sum --check --strict SHA256SUMS");
    assert_eq!((checked.lines().count(), file_names(&out).len()), (9, 10));
    for arch in ["amd64", "arm64"] {
        let extract = format!("tar -xOf kubectl-zk-image_linux_{arch}.tar --wildcards");
        let metadata = shell(&format!("{extract} '*.json'"));
        for text in [IMAGE, arch, "1000:1000", "PATH=/usr/local/bin"] {
            assert!(metadata.contains(text), "{text}: {metadata}");
        }
        let files = shell(&format!("{extract} '*.tar' | tar -tvf -"));
        for (mode, path) in [
            ("drwxrwxrwt", " tmp/"),
            ("-rw-r--r--", " etc/ssl/certs/ca-certificates.crt"),
            ("-rwxr-xr-x", " usr/local/bin/kubectl-zk"),
        ] {
            let is_listed = |line: &str| line.starts_with(mode) && line.ends_with(path);
            assert!(files.lines().any(is_listed), "{path}: {files}");
        }
    }
}
