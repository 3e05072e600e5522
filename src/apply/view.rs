//! The output of `diff`: how an ensemble's objects differ from the desired state, as text, as JSON
//! and as a table with its columns.

use schemars::JsonSchema;
use serde::Serialize;

use crate::cluster::change::compare::Compared;
use crate::cluster::change::compare::State;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::declaration::Action;
use crate::ensemble::declaration::Change;
use crate::ensemble::diff::Difference;
use crate::ensemble::diff::format_diff_value;
use crate::ui::Cell;
use crate::ui::Table;
use crate::ui::TextOptions;
use crate::ui::View;
use crate::ui::terminal::escape;
use crate::view::API_VERSION;

/// The differences between an ensemble and its desired state.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Diff", deny_unknown_fields)]
pub(crate) struct DiffView {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "Diff"))]
    kind: &'static str,
    /// The ensemble's name.
    pub(crate) name: String,
    /// The ensemble's namespace.
    pub(crate) namespace: String,
    /// The fields of the desired state that the flags change.
    pub(crate) intent: Vec<FieldView>,
    /// The objects that differ from the desired state.
    pub(crate) objects: Vec<ObjectView>,
    #[serde(skip)]
    intent_heading: String,
}

/// An object that differs from the desired state.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "DifferentObject", deny_unknown_fields)]
pub(crate) struct ObjectView {
    /// The object, in the format of `-o name`.
    pub(crate) object: String,
    /// `missing`, `differs`, or `unwanted` if the object exists but should not.
    pub(crate) state: &'static str,
    /// Whether applying the change restarts the object's server.
    pub(crate) restarts: bool,
    /// The fields that differ.
    pub(crate) fields: Vec<FieldView>,
}

/// A field that differs from the desired state.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "DifferentField", deny_unknown_fields)]
pub(crate) struct FieldView {
    /// The field's path.
    pub(crate) field: String,
    /// The current value.
    pub(crate) have: String,
    /// The desired value.
    pub(crate) want: String,
}

impl From<Difference> for FieldView {
    fn from(
        Difference {
            field,
            have: current,
            want,
        }: Difference,
    ) -> Self {
        Self {
            field,
            have: current,
            want,
        }
    }
}

impl From<Compared> for ObjectView {
    fn from(compared: Compared) -> Self {
        Self {
            object: compared.object,
            state: match compared.state {
                State::Missing => "missing",
                State::Differs => "differs",
                State::Unwanted => "unwanted",
            },
            restarts: compared.template.is_some(),
            fields: compared.fields.into_iter().map(Into::into).collect(),
        }
    }
}

impl From<Change> for ObjectView {
    fn from(change: Change) -> Self {
        let state = match change.action {
            Action::Create => "missing",
            Action::Update | Action::Renew => "differs",
            Action::Delete => "unwanted",
        };
        let field = if change.detail.is_empty() {
            state.to_owned()
        } else {
            change.detail
        };
        let detail = FieldView {
            field,
            have: String::new(),
            want: String::new(),
        };
        Self {
            object: change.subject,
            state,
            restarts: false,
            fields: Vec::from_iter((state == "differs").then_some(detail)),
        }
    }
}

impl DiffView {
    pub(crate) fn new(seen: &Observed, intent: Vec<Difference>, objects: Vec<Compared>) -> Self {
        Self {
            intent_heading: "intent".to_owned(),
            ..Self::of_file(&seen.name, &seen.namespace, intent, objects, Vec::new())
        }
    }

    pub(crate) fn of_file(
        name: &EnsembleName,
        namespace: &str,
        intent: Vec<Difference>,
        objects: Vec<Compared>,
        changes: Vec<Change>,
    ) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "Diff",
            name: name.to_string(),
            namespace: namespace.to_owned(),
            intent_heading: format!("ensemble/{name}"),
            intent: intent.into_iter().map(Into::into).collect(),
            objects: objects
                .into_iter()
                .map(ObjectView::from)
                .chain(changes.into_iter().map(Into::into))
                .collect(),
        }
    }

    pub(crate) fn differs(&self) -> bool {
        !self.intent.is_empty() || !self.objects.is_empty()
    }

    /// Returns one row per difference: object, field, current value and desired value.
    fn rows<'a>(&'a self) -> impl Iterator<Item = [&'a str; 4]> {
        let intent = self
            .intent
            .iter()
            .map(|it| [&*self.intent_heading, &*it.field, &*it.have, &*it.want]);
        let objects = self.objects.iter().flat_map(|object| {
            let whole = [&*object.object, object.state, "", ""];
            let whole = (object.state != "differs").then_some(whole);
            let row = |it: &'a FieldView| [&*object.object, &*it.field, &*it.have, &*it.want];
            whole.into_iter().chain(object.fields.iter().map(row))
        });
        intent.chain(objects)
    }
}

impl View for DiffView {
    fn table(&self, _: bool) -> Table {
        let mut table = Table::new(["object", "field", "is", "shall be"].to_vec());
        for row in self.rows() {
            table.row(row.map(Cell::new).to_vec());
        }
        table
    }

    fn names(&self) -> Vec<String> {
        self.objects.iter().map(|it| it.object.clone()).collect()
    }

    /// Renders each object with one line per field below it.
    fn text(&self, _: TextOptions) -> String {
        let mut text = String::new();
        let mut last = "";
        for [object, field, current, want] in self.rows() {
            if object != last {
                text += &(escape::line(object) + "\n");
                last = object;
            }
            let line = match (current, want) {
                ("", "") => format!("  {field}"),
                _ => format!(
                    "  {field}: {} -> {}",
                    format_diff_value(current),
                    format_diff_value(want)
                ),
            };
            text += &(escape::line(&line) + "\n");
        }
        text
    }
}
