//! Tests of table layout in pipes and on terminals.

use super::*;

fn servers() -> Table {
    let mut table = Table::new(["name", "ID", "role", "node"]);
    table.row([
        "zk-server-1".into(),
        "1".into(),
        Cell::new("leader").tone(Tone::Good),
        "".into(),
    ]);
    let down = Cell::new("down\n(why)").tone(Tone::Bad);
    table.row(["zk-\u{1b}[1mé".into(), "12".into(), down, Cell::unknown()]);
    table
}

#[test]
fn on_a_narrow_terminal_the_columns_move_together() {
    let wide = servers().render(true, false);
    let columns = |line: &str| line.chars().count();
    let longest = wide.lines().map(columns).max().unwrap();
    let on = |width| {
        servers().render(
            true,
            TableStyle {
                color: false,
                width: Some(width),
            },
        )
    };
    assert_eq!(on(longest), wide);
    let narrow = on(longest - 1);
    let words = |text: &str| {
        text.split_whitespace()
            .map(str::to_owned)
            .collect::<Vec<_>>()
    };
    assert_eq!(words(&narrow), words(&wide));
    assert!(
        narrow.lines().all(|line| columns(line) < longest),
        "{narrow}"
    );
}

#[test]
fn looks_like_kubectl() {
    insta::assert_snapshot!(servers().render(true, false), @r"
    NAME          ID    ROLE      NODE
    zk-server-1   1     leader    <none>
    zk-^[[1mé     12    down...   -
    ");
}

#[test]
fn colour_changes_nothing_but_colour() {
    let painted = servers().render(true, true);
    assert!(painted.contains("\u{1b}[32mleader\u{1b}[0m"), "{painted:?}");
    assert!(
        painted.contains("\u{1b}[31mdown...\u{1b}[0m"),
        "{painted:?}"
    );
    let mut bare = painted;
    for code in ["\u{1b}[32m", "\u{1b}[31m", "\u{1b}[0m"] {
        bare = bare.replace(code, "");
    }
    assert_eq!(bare, servers().render(true, false));
}

#[test]
fn no_headers_and_no_rows() {
    assert!(servers().render(false, false).starts_with("zk-server-1"));
    assert_eq!(
        Table::new(["NAME", "AGE"]).render(true, false),
        "NAME   AGE\n"
    );
    assert_eq!(Table::new(["NAME"]).render(false, true), "");
}

#[test]
fn overflowing_columns_continue_in_a_second_table() {
    let mut table = Table::new(["id", "pod", "node"]).with_key_columns(1);
    table.row(["1", "zk-server-1-0", "ip-10-0-12-34"].map(Cell::new));
    let paper = TableStyle {
        color: false,
        width: Some(20),
    };
    assert_eq!(
        table.render(true, paper),
        "ID    POD\n1     zk-server-1-0\n\nID    NODE\n1     ip-10-0-12-34\n"
    );
    assert_eq!(table.render(false, paper).lines().count(), 1);
}

#[test]
fn lazy_rows_look_like_a_table() {
    let rows = [
        ["NAME", "PATH"],
        ["", "/a"],
        ["日本語", "/b c"],
        [" x\u{1b}y\nz", "/d"],
        ["plain-text", "/e"],
    ];
    let mut table = Table::new(rows[0]);
    for row in &rows[1..] {
        table.row(row.map(Cell::new));
    }
    let lazy = lines(rows.iter().map(|row| row.map(str::to_owned)));
    assert_eq!(lazy.collect::<String>(), table.render(true, false));
}
