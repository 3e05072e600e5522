//! The output of `exec -o json`: the servers' responses to four-letter words.

use std::borrow::Cow;

use schemars::JsonSchema;
use schemars::Schema;
use schemars::SchemaGenerator;
use schemars::json_schema;
use serde::Serialize;
use serde_json::Value;

use crate::ensemble::EnsembleName;
use crate::ensemble::ServerId;
use crate::view::API_VERSION;
use crate::zookeeper::four_letter;
use crate::zookeeper::four_letter::word::Word;

/// The servers' responses to four-letter words.
#[derive(Clone, Debug, JsonSchema, Serialize)]
#[serde(rename_all = "camelCase")]
#[schemars(deny_unknown_fields)]
pub(crate) struct AnswerList {
    /// The version of this schema.
    #[schemars(extend("const" = API_VERSION))]
    api_version: &'static str,
    /// The kind of this object.
    #[schemars(extend("const" = "AnswerList"))]
    kind: &'static str,
    /// The ensemble's name.
    pub(crate) ensemble: String,
    /// The responses, ordered by word and then by server.
    pub(crate) items: Vec<AnswerView>,
}

/// One server's response to one word.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct AnswerView {
    server: ServerId,
    word: &'static str,
    #[serde(flatten)]
    said: Said,
}

/// A response or an error.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Said {
    /// The response: parsed if the word has a known format, or else text. For a word that is not
    /// whitelisted, the AdminServer's JSON object.
    Answer(Value),
    /// The reason why there is no response.
    Error(String),
}

impl AnswerList {
    /// Creates the view of an ensemble's responses.
    pub(crate) fn new(ensemble: &EnsembleName, items: Vec<AnswerView>) -> Self {
        Self {
            api_version: API_VERSION,
            kind: "AnswerList",
            ensemble: ensemble.to_string(),
            items,
        }
    }
}

impl AnswerView {
    /// Creates the view of one response.
    pub(crate) fn new(server: ServerId, word: Word, said: Said) -> Self {
        Self {
            server,
            word: word.as_str(),
            said,
        }
    }
}

/// Implemented manually, because the response's schema depends on the word.
impl JsonSchema for AnswerView {
    fn schema_name() -> Cow<'static, str> {
        "Answer".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let answers = Word::ALL.map(|word| answer(word, generator));
        let error = json_schema!({
            "description": "The server did not answer.",
            "properties": {"error": {"type": "string", "description": "Why there is no answer."}},
            "required": ["error"],
        });
        let forms: Vec<Schema> = answers.into_iter().chain([error]).collect();
        json_schema!({
            "description": "One server's answer to one word, or why there is none.",
            "type": "object",
            "properties": {
                "server": generator.subschema_for::<ServerId>(),
                "word": {"description": "The four-letter word.", "enum": Word::ALL.map(Word::as_str)},
            },
            "required": ["server", "word"],
            "oneOf": forms,
            "unevaluatedProperties": false,
        })
    }
}

/// Returns the schema of a response to `word`, from the client port or the AdminServer.
fn answer(word: Word, generator: &mut SchemaGenerator) -> Schema {
    let forms = [
        four_letter::json_schema(word, generator),
        generator.subschema_for::<AdminAnswer>(),
    ];
    json_schema!({
        "description": word.meaning(),
        "properties": {"word": {"const": word.as_str()}, "answer": {"anyOf": forms}},
        "required": ["answer"],
    })
}

/// The AdminServer's response, used for a word that is not in `4lw.commands.whitelist`.
#[derive(JsonSchema)]
#[expect(dead_code, reason = "it is the AdminServer that makes these")]
struct AdminAnswer {
    /// The AdminServer's command.
    command: String,
    /// Always null. A failed command is reported as an error instead of an answer.
    error: (),
}
