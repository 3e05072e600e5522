//! Renders any view in any `-o` format.

use serde::Serialize;

use crate::ui::format::Format;
use crate::ui::format::serialize::RenderError;
use crate::ui::format::serialize::json;
use crate::ui::format::serialize::yaml;
use crate::ui::format::table::Table;
use crate::ui::format::table::TableStyle;
use crate::ui::format::wrap::Platform;
use crate::ui::terminal::escape;

/// Options for human-readable output.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct TextOptions {
    /// Whether to include the columns of `-o wide`.
    pub(crate) wide: bool,
    /// False with `--no-headers`.
    pub(crate) headers: bool,
    pub(crate) color: bool,
    /// The terminal width, if the output is a terminal.
    pub(crate) width: Option<usize>,
    pub(crate) platform: Platform,
}

impl TextOptions {
    pub(crate) fn table_style(&self) -> TableStyle {
        TableStyle {
            color: self.color,
            width: self.width,
        }
    }
}

/// A stable, versioned output type that can be rendered in every format. Lists keep their rows in
/// `items`, as in kubectl.
pub(crate) trait View: Serialize {
    /// The rows, with more columns when `wide`.
    fn table(&self, wide: bool) -> Table;

    /// The lines that `-o name` prints.
    fn names(&self) -> Vec<String>;

    /// The complete human-readable output. Defaults to the table.
    fn text(&self, look: TextOptions) -> String {
        self.table(look.wide)
            .render(look.headers, look.table_style())
    }
}

/// Renders a view for `Ui::data`. The text is escaped and ends with a newline, except for
/// `jsonpath`, as in kubectl.
pub(crate) fn render(
    view: &impl View,
    format: &Format,
    headers: bool,
    paper: impl Into<TableStyle>,
) -> Result<String, RenderError> {
    let TableStyle { color, width } = paper.into();
    let look = |wide| TextOptions {
        wide,
        headers,
        color,
        width,
        platform: Platform::CURRENT,
    };
    Ok(match format {
        Format::Table => view.text(look(false)),
        Format::Wide => view.text(look(true)),
        Format::Json => json(view)?,
        Format::Yaml => yaml(view)?,
        Format::Name => names(view),
        Format::JsonPath(template) => template.fill(&serde_json::to_value(view)?),
        Format::CustomColumns(columns) => columns.render(&serde_json::to_value(view)?, headers),
    })
}

fn names(view: &impl View) -> String {
    let lines = view.names().into_iter();
    lines.map(|name| escape::line(&name) + "\n").collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    use serde_json::Value;

    #[derive(Serialize)]
    #[serde(rename_all = "camelCase")]
    struct Ensembles {
        api_version: &'static str,
        items: Vec<Item>,
    }

    #[derive(Serialize)]
    struct Item {
        name: &'static str,
        ready: u8,
        version: Option<&'static str>,
    }

    impl View for Ensembles {
        fn table(&self, wide: bool) -> Table {
            let mut table =
                Table::new(
                    ["name", "ready", "version"]
                        .iter()
                        .take(if wide { 3 } else { 2 }),
                );
            for item in &self.items {
                let cells = [
                    item.name.to_owned(),
                    item.ready.to_string(),
                    item.version.unwrap_or("").to_owned(),
                ];
                table.row(cells.iter().take(if wide { 3 } else { 2 }).map(Into::into));
            }
            table
        }

        fn names(&self) -> Vec<String> {
            self.items
                .iter()
                .map(|item| format!("ensemble/{}", item.name))
                .collect()
        }
    }

    fn show(format: &str) -> String {
        let view = Ensembles {
            api_version: "kubectl-zk/v1",
            items: vec![
                Item {
                    name: "zk",
                    ready: 3,
                    version: Some("3.9.5"),
                },
                Item {
                    name: "no\u{1b}\u{9b}",
                    ready: 0,
                    version: None,
                },
            ],
        };
        render(&view, &format.parse().unwrap(), true, false).unwrap()
    }

    #[test]
    fn for_people() {
        assert_eq!(show("table"), show(""));
        insta::assert_snapshot!(show("table"), @r#"
        NAME         READY
        zk           3
        no^[\u009b   0
        "#);
        insta::assert_snapshot!(show("wide"), @r#"
        NAME         READY   VERSION
        zk           3       3.9.5
        no^[\u009b   0       <none>
        "#);
        insta::assert_snapshot!(show("name"), @r#"
        ensemble/zk
        ensemble/no^[\u009b
        "#);
    }

    #[test]
    fn for_machines() {
        insta::assert_snapshot!(show("json"), @r#"
        {
            "apiVersion": "kubectl-zk/v1",
            "items": [
                {
                    "name": "zk",
                    "ready": 3,
                    "version": "3.9.5"
                },
                {
                    "name": "no\u001b\u009b",
                    "ready": 0,
                    "version": null
                }
            ]
        }
        "#);
        insta::assert_snapshot!(show("yaml"), @r#"
        apiVersion: kubectl-zk/v1
        items:
        - name: zk
          ready: 3
          version: "3.9.5"
        - name: "no\e\x9B"
          ready: 0
          version: null
        "#);
        assert_eq!(show("jsonpath={.items[*].ready}"), "3 0");
        insta::assert_snapshot!(show("custom-columns=N:.name,V:.version"), @r#"
        N            V
        zk           3.9.5
        no^[\u009b   <none>
        "#);
    }

    #[test]
    fn yaml_strings_stay_strings() {
        let words = "yes on no off null ~ true 1e3 0x1f 1_000 12 1.5 .inf 2026-11-23 010 1:30 y N = << @a `a %a *a &a !a #a é";
        let others = [
            "",
            " a",
            "a: b",
            "- a",
            "a #b",
            "a\nb",
            "a\n",
            "\u{1b}[31m",
            "\r",
            "\t",
            "\u{9b}",
            "\u{feff}",
        ];
        for text in words.split(' ').chain(others) {
            let yaml = yaml(&serde_json::json!({ "a": text })).unwrap();
            let back: Value = serde_saphyr::from_str(&yaml).unwrap();
            assert_eq!(back["a"], text, "{yaml}");
            assert!(
                !yaml.contains(|c: char| c.is_control() && c != '\n'),
                "{yaml:?}"
            );
            let is_ambiguous = ["yes", "on", "null", "1e3", "010", "y"].contains(&text);
            assert!(!is_ambiguous || yaml.contains(['"', '\'']), "{yaml}");
        }
    }

    #[test]
    fn long_lines_stay_whole() {
        let document = serde_json::json!({"long": "word ".repeat(40) + "end", "lines": "a\nb\n"});
        let yaml = yaml(&document).unwrap();
        assert_eq!(yaml.lines().count(), 4, "{yaml}");
        assert!(yaml.ends_with("lines: |\n  a\n  b\n"), "{yaml}");
    }
}
