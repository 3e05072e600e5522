//! Syntax errors in kubectl's jsonpath.

/// A jsonpath syntax error, worded like client-go's where it has an equivalent.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Reason {
    /// `{` without `}`.
    #[error("unclosed action")]
    UnclosedAction,
    /// `[` without `]`.
    #[error("unterminated array")]
    UnterminatedArray,
    /// `"` without `"`.
    #[error("unterminated quoted string")]
    UnterminatedString,
    /// An invalid escape sequence.
    #[error("unquote string {0} error invalid syntax")]
    Unquote(String),
    /// `{end}` without `{range}`.
    #[error("not in range, nothing to end")]
    NotInRange,
    /// A word that is neither `range` nor `end` nor begins with a dot.
    #[error("unrecognized identifier {0}; a path begins with a dot")]
    Identifier(String),
    /// A character that cannot start a segment.
    #[error("unrecognized character in action: {0:?}")]
    Character(char),
    /// Brackets that hold no index, slice, quoted name or `*`.
    #[error("invalid array index {0}")]
    Index(String),
    /// A filter with an unknown comparison.
    #[error("unrecognized filter operator {0}")]
    Operator(String),
    /// An operand that is not a path, number, boolean or quoted string.
    #[error("cannot compare with {0}; quote a text")]
    Operand(String),
    /// The translated path is invalid under RFC 9535.
    #[error("{0}")]
    Path(String),
}
