//! Tests the file that an editor gets, and how it is read back.

use super::*;

#[test]
fn only_a_newline_that_the_original_lacks_is_dropped() {
    for (original, edited, stored) in [
        ("1", "2\n", "2"),
        ("1\n", "2\n", "2\n"),
        ("1", "2\n\n", "2\n"),
        ("1\n", "2", "2"),
        ("1", "42\r\n", "42"),
        ("1\r\n", "2\r\n", "2\r\n"),
        ("1\r", "1\r\n", "1\r"),
    ] {
        assert_eq!(
            without_added_newline(original.as_bytes(), edited.as_bytes()),
            stored.as_bytes()
        );
    }
}

#[test]
fn the_file_keeps_only_a_plain_extension() {
    for (path, extension) in [("/schema.xml", "xml"), ("/a.b/c", "txt"), ("/a.b c", "txt")] {
        let file = temporary_file(&path.parse().unwrap(), b"data").unwrap();
        assert_eq!(file.extension().unwrap(), extension);
        assert_eq!(std::fs::read(&file).unwrap(), b"data");
    }
}
