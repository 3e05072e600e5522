//! Protects text from the expansion of `$(NAME)` and `$$` that Kubernetes applies to a container's command and variables.

/// Escapes a text, so that the container receives it unchanged. A `$` is doubled only where Kubernetes would interpret it:
/// doubling the others too would change the pod templates of existing ensembles, and restart their servers.
pub(super) fn escape_expansion(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        escaped.push(c);
        if c == '$' && matches!(chars.peek(), Some('$' | '(')) {
            escaped.push('$');
        }
    }
    escaped
}
