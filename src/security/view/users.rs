//! Defines the output of `user list`: the table's columns and the JSON fields.

use schemars::JsonSchema;
use serde::Serialize;

use crate::ui::Table;
use crate::ui::View;
use crate::ui::format::table::Cell;
use crate::view::API_VERSION;

/// The users of an ensemble.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct UserList {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "UserList"))]
    kind: &'static str,
    /// The users, ordered by name.
    items: Vec<UserView>,
}

/// One user.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[schemars(rename = "User", deny_unknown_fields)]
pub(crate) struct UserView {
    /// The user's name.
    pub(crate) name: String,
    /// The Secret with the user's name and password.
    pub(crate) secret: String,
    /// The schemes with which the user can log in: `digest`, and `sasl` unless a server refuses it.
    pub(crate) schemes: Vec<&'static str>,
    /// `set`, `rotating` while ACLs also match another password, `changed` if ACLs have not followed, `missing`, `unusable` or `unknown`.
    pub(crate) password: &'static str,
    /// Why the user cannot log in, or could not after a restart.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) problem: Option<String>,
    /// The command that repairs the problem.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) fix: Option<String>,
}

impl UserList {
    pub(crate) fn new(items: Vec<UserView>) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "UserList",
            items,
        }
    }
}

impl View for UserList {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(["name", "secret", "schemes", "password"]);
        for user in &self.items {
            table.row(
                [
                    &user.name,
                    &user.secret,
                    &user.schemes.join(","),
                    user.password,
                ]
                .map(Cell::new),
            );
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.items
            .iter()
            .map(|it| format!("secret/{}", it.secret))
            .collect()
    }
}
