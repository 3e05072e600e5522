//! Solr loads a config set that `znode cp -r` uploaded, and `cp -r` downloads one that Solr uploaded.

use std::fs;
use std::path::Path;

use tempfile::TempDir;

use crate::applications::application::Application;
use crate::applications::application::CONFIGURED_SOLR;
use crate::harness::namespace::Namespace;
use crate::harness::subprocess::await_until;
use crate::harness::subprocess::run;
use crate::harness::testbed;

/// The directory that Solr uploads as `_default`.
const DEFAULT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/testbed/apps/solr/conf");

/// A field that needs a file in a subdirectory, and an empty file.
const TITLE: &str = r#"<fieldType name="text" class="solr.TextField"><analyzer>
    <tokenizer name="whitespace"/>
    <filter name="stop" words="stopwords.txt"/>
    <filter name="synonymGraph" synonyms="lang/synonyms.txt"/>
  </analyzer></fieldType>
  <field name="title" type="text"/>"#;

#[live_test(tier = soak, area = znode, minutes = 1)]
fn solr_loads_an_uploaded_config_set() {
    CONFIGURED_SOLR.fetch();
    let namespace = Namespace::new("solr-config");
    namespace.create("zk", &["--replicas", "1"]);
    let copy = |from: &str, to: &str| namespace.zk(&["znode", "cp", "zk", "-r", from, to]).ok();
    copy(
        config_set().path().to_str().unwrap(),
        "zk:/solr/configs/books",
    );

    let connection = namespace
        .zk(&["connection-string", "zk", "--for=solr", "--chroot=/solr"])
        .ok();
    let solr = Application::start(&CONFIGURED_SOLR, &connection, Vec::new());
    let request = |path: &str, flags: &[&str]| {
        let mut curl = testbed::inside("curl");
        curl.args(["--silent", "--show-error", "--fail-with-body"])
            .args(flags);
        curl.arg(format!("http://127.0.0.1:{}/solr/{path}", solr.port()));
        run(curl, None)
    };
    await_until("both Solr nodes are live", || {
        request("admin/collections?action=CLUSTERSTATUS", &[])
            .stdout
            .matches("_solr")
            .count()
            == 2
    });
    let page = request("admin/zookeeper/status", &[]).ok();
    assert!(
        page.contains(r#""ok":true"#) && !page.contains(r#""red""#),
        "{page}"
    );
    request(
        "admin/collections?action=CREATE&name=books&numShards=1&collection.configName=books",
        &[],
    )
    .ok();
    request(
        "books/update?commit=true",
        &[
            "--json",
            r#"[{"id": "1", "title": "Bücher"}, {"id": "2", "title": "films"}]"#,
        ],
    )
    .ok();
    assert_eq!(
        request("books/select?q=title:books&fl=id&wt=csv", &[]).ok(),
        "id\n1\n"
    );

    let download = tempfile::tempdir().unwrap();
    copy(
        "zk:/solr/configs/_default",
        download.path().to_str().unwrap(),
    );
    for name in ["schema.xml", "solrconfig.xml"] {
        assert_eq!(
            fs::read_to_string(download.path().join(name)).unwrap(),
            default_file(name)
        );
    }
}

fn default_file(name: &str) -> String {
    fs::read_to_string(Path::new(DEFAULT).join(name)).unwrap()
}

fn config_set() -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    let write = |name: &str, text: &str| fs::write(directory.path().join(name), text).unwrap();
    fs::create_dir(directory.path().join("lang")).unwrap();
    write("solrconfig.xml", &default_file("solrconfig.xml"));
    write(
        "schema.xml",
        &default_file("schema.xml").replace("</schema>", &format!("{TITLE}</schema>")),
    );
    write("stopwords.txt", "");
    write("lang/synonyms.txt", "Bücher => books\n");
    directory
}
