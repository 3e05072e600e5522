//! Lists and parses the output formats of `-o`, using kubectl's names, and limits the size of a
//! template file. `render` prints a view in them.
//!
//! Go templates are not supported, since they require Go.

pub(crate) mod custom_columns;
pub(crate) mod json_stream;
pub(crate) mod jsonpath;
pub(crate) mod jsonpath_error;
pub(crate) mod jsonpath_quotes;
pub(crate) mod jsonpath_to_rfc9535;
pub(crate) mod render;
pub(crate) mod serialize;
pub(crate) mod sort_by;
pub(crate) mod spelling;
pub(crate) mod table;
pub(crate) mod units;
pub(crate) mod wrap;

use std::fs;
use std::io::Read as _;
use std::str::FromStr;

use crate::ui::format::custom_columns::ColumnsError;
use crate::ui::format::custom_columns::CustomColumns;
use crate::ui::format::jsonpath::JsonPathError;
use crate::ui::format::jsonpath::Template;
use crate::ui::format::spelling::nearest;

/// The names of all supported formats.
const ALLOWED: &str =
    "custom-columns,custom-columns-file,json,jsonpath,jsonpath-file,name,table,wide,yaml";

/// An output format.
#[derive(Clone, Debug, Default)]
pub(crate) enum Format {
    /// `table`, the human-readable default.
    #[default]
    Table,
    /// `wide`, a table with more columns.
    Wide,
    /// `json`.
    Json,
    /// `yaml`.
    Yaml,
    /// `name`.
    Name,
    /// `jsonpath=TEMPLATE`, or `jsonpath-file=FILE` with the template in it.
    JsonPath(Template),
    /// `custom-columns=HEADER:PATH,…`, or `custom-columns-file=FILE` with a line of headers and a
    /// line of paths.
    CustomColumns(CustomColumns),
}

/// An invalid output format. The messages match kubectl's.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum FormatError {
    /// An unsupported format.
    #[error(
        "unable to match a printer suitable for the output format {format:?}, \
         allowed formats are: {allowed}"
    )]
    NoPrinter {
        /// The requested format.
        format: String,
        /// The supported formats.
        allowed: &'static str,
    },
    /// `jsonpath` without a template.
    #[error("template format specified but no template given")]
    NoTemplate,
    /// A file that cannot be read.
    #[error("error reading {0}, {1}")]
    File(String, String),
    /// An invalid template.
    #[error(transparent)]
    JsonPath(#[from] JsonPathError),
    /// Invalid custom columns.
    #[error(transparent)]
    Columns(#[from] ColumnsError),
}

impl Format {
    /// Whether the output is meant for people, and so may include additional text.
    pub(crate) fn is_human_readable(&self) -> bool {
        matches!(self, Self::Table | Self::Wide)
    }

    /// Returns the error for using this format where only `allowed` are supported.
    pub(crate) fn unsupported_error(&self, allowed: &'static str) -> FormatError {
        let format = match self {
            Self::Table => "table",
            Self::Wide => "wide",
            Self::Json => "json",
            Self::Yaml => "yaml",
            Self::Name => "name",
            Self::JsonPath(_) => "jsonpath",
            Self::CustomColumns(_) => "custom-columns",
        };
        FormatError::NoPrinter {
            format: format.to_owned(),
            allowed,
        }
    }
}

impl FormatError {
    /// The format that was probably meant.
    pub(crate) fn meant(&self) -> Option<&'static str> {
        let Self::NoPrinter { format, allowed } = self else {
            return None;
        };
        let name = format.split('=').next().unwrap_or_default();
        nearest(name, allowed.split(',')).filter(|near| *near != name)
    }
}

/// Reads a template of at most 1 MiB.
fn read(path: &str) -> Result<String, FormatError> {
    const LIMIT: usize = 1 << 20;
    let unreadable = |why: &str| FormatError::File(path.to_owned(), why.to_owned());
    let mut bytes = Vec::new();
    fs::File::open(path)
        .and_then(|file| file.take(LIMIT as u64 + 1).read_to_end(&mut bytes))
        .map_err(|error| unreadable(&error.to_string()))?;
    if bytes.len() > LIMIT {
        return Err(unreadable(
            "it is larger than the limit of 1 MiB; check that it is the right file",
        ));
    }
    String::from_utf8(bytes).map_err(|_| unreadable("it is not UTF-8 text; save it as UTF-8"))
}

impl FromStr for Format {
    type Err = FormatError;

    fn from_str(text: &str) -> Result<Self, FormatError> {
        let (name, argument) = text.split_once('=').unwrap_or((text, ""));
        match (name, argument) {
            ("jsonpath" | "jsonpath-file", "") => Err(FormatError::NoTemplate),
            ("jsonpath-file", path) => Ok(Self::JsonPath(read(path)?.trim_end().parse()?)),
            ("custom-columns-file", "") => Err(ColumnsError::None.into()),
            ("custom-columns-file", path) => Ok(Self::CustomColumns(CustomColumns::parse_file(
                &read(path)?,
            )?)),
            ("jsonpath", template) => Ok(Self::JsonPath(template.parse()?)),
            ("custom-columns", columns) => Ok(Self::CustomColumns(columns.parse()?)),
            _ => match text {
                "" | "table" => Ok(Self::Table),
                "wide" => Ok(Self::Wide),
                "json" => Ok(Self::Json),
                "yaml" => Ok(Self::Yaml),
                "name" => Ok(Self::Name),
                _ => Err(FormatError::NoPrinter {
                    format: text.to_owned(),
                    allowed: ALLOWED,
                }),
            },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn kubectls_own_words() {
        let error = |format: &str| format.parse::<Format>().unwrap_err().to_string();
        insta::assert_snapshot!(error("xml"), @r#"unable to match a printer suitable for the output format "xml", allowed formats are: custom-columns,custom-columns-file,json,jsonpath,jsonpath-file,name,table,wide,yaml"#);
        assert_eq!(
            error("go-template={{.}}"),
            error("xml").replace("xml", "go-template={{.}}")
        );
        assert_eq!(error("json=x"), error("xml").replace("xml", "json=x"));
        assert_eq!(
            error("jsonpath"),
            "template format specified but no template given"
        );
        assert_eq!(
            error("jsonpath={"),
            "error parsing jsonpath {, unclosed action"
        );
        assert!(error("custom-columns").starts_with("custom-columns format specified"));
        assert!(Format::default().is_human_readable() && !Format::Json.is_human_readable());
    }
}
