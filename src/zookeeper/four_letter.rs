//! Four-letter words on the client port. `word` lists them, `query` sends one, `response_end` finds
//! where its response ends, and the other children parse responses, which this file turns to JSON.
//!
//! The parsers skip unknown lines and keys, and never panic. A missing line yields `None` rather
//! than a default, so a truncated response does not look complete.

pub(crate) mod conf;
pub(crate) mod cons;
pub(crate) mod from_admin;
pub(crate) mod line_parser;
pub(crate) mod mntr;
pub(crate) mod query;
pub(crate) mod response_end;
pub(crate) mod short_responses;
pub(crate) mod srvr;
pub(crate) mod stat;
pub(crate) mod word;

use schemars::Schema;
use schemars::SchemaGenerator;
use serde_json::Value;

use crate::zookeeper::four_letter::conf::Conf;
use crate::zookeeper::four_letter::cons::Cons;
use crate::zookeeper::four_letter::mntr::Mntr;
use crate::zookeeper::four_letter::short_responses::Dirs;
use crate::zookeeper::four_letter::short_responses::Envi;
use crate::zookeeper::four_letter::short_responses::Isro;
use crate::zookeeper::four_letter::short_responses::Ruok;
use crate::zookeeper::four_letter::short_responses::Wchs;
use crate::zookeeper::four_letter::srvr::Srvr;
use crate::zookeeper::four_letter::stat::Stat;
use crate::zookeeper::four_letter::word::Word;

/// Converts a response to JSON, or returns `None` if the word has no parser.
pub(crate) fn parse_json(word: Word, answer: &[u8]) -> Option<Value> {
    let text = &String::from_utf8_lossy(answer);
    match word {
        Word::Mntr => Some(Mntr::parse(text).to_json()),
        Word::Conf => Some(Conf::parse(text).to_json()),
        Word::Envi => Some(Envi::parse(text).to_json()),
        Word::Srvr => serde_json::to_value(Srvr::parse(text)).ok(),
        Word::Stat => serde_json::to_value(Stat::parse(text)).ok(),
        Word::Cons => serde_json::to_value(Cons::parse(text)).ok(),
        Word::Dirs => serde_json::to_value(Dirs::parse(text)).ok(),
        Word::Wchs => serde_json::to_value(Wchs::parse(text)).ok(),
        Word::Isro => serde_json::to_value(Isro::parse(text)).ok(),
        Word::Ruok => serde_json::to_value(Ruok::parse(text)).ok(),
        Word::Dump | Word::Wchc | Word::Wchp | Word::Hash | Word::Srst | Word::Crst => None,
    }
}

/// Returns the schema of the output of `parse_json`, or a string schema if the word has no parser.
pub(crate) fn json_schema(word: Word, generator: &mut SchemaGenerator) -> Schema {
    match word {
        Word::Mntr => generator.subschema_for::<Mntr>(),
        Word::Conf => generator.subschema_for::<Conf>(),
        Word::Envi => generator.subschema_for::<Envi>(),
        Word::Srvr => generator.subschema_for::<Srvr>(),
        Word::Stat => generator.subschema_for::<Stat>(),
        Word::Cons => generator.subschema_for::<Cons>(),
        Word::Dirs => generator.subschema_for::<Dirs>(),
        Word::Wchs => generator.subschema_for::<Wchs>(),
        Word::Isro => generator.subschema_for::<Isro>(),
        Word::Ruok => generator.subschema_for::<Ruok>(),
        Word::Dump | Word::Wchc | Word::Wchp | Word::Hash | Word::Srst | Word::Crst => {
            generator.subschema_for::<String>()
        }
    }
}

#[cfg(test)]
mod tests;
