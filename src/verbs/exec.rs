//! `exec`: sends four-letter words to servers, without needing a shell, `nc` or Java in the pod.
//! It has the response timeout and the question before statistics are reset.
//! `engine::four_letter` sends the words, and `tools::view::exec_json` has the JSON output.

use std::time::Duration;

use clap::Args;
use futures::future::join_all;
use serde_json::Value;

use crate::cluster::observe::minimal_pod_observation::observe_pods;
use crate::cluster::server::access::Access;
use crate::engine::Context;
use crate::engine::ensemble_lookup::not_found_for_verb;
use crate::engine::ensemble_lookup::servers_with_pods;
use crate::engine::four_letter::FourLetterClient;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::formatting;
use crate::error::Error;
use crate::error::Exit;
use crate::error::Kind;
use crate::flags::dry_run::DryRun;
use crate::flags::value_parsers;
use crate::rights::requirement::DISCOVER_UNMANAGED;
use crate::rights::requirement::PORT_FORWARD;
use crate::rights::requirement::WHY_PROBE;
use crate::rights::requirement::required;
use crate::rights::verb_spec::Group;
use crate::rights::verb_spec::VerbSpec;
use crate::tools::view::exec_json::AnswerList;
use crate::tools::view::exec_json::AnswerView;
use crate::tools::view::exec_json::Said;
use crate::ui::Format;
use crate::ui::format::serialize;
use crate::zookeeper::four_letter::parse_json;
use crate::zookeeper::four_letter::word::Word;

/// The response timeout. Some words iterate over all sessions or watches.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);

/// Examples and required permissions of `exec`.
pub(crate) const VERB: VerbSpec = VerbSpec {
    name: "exec",
    group: Group::Look,
    place: 2,
    examples: &[
        ("Ask every server for its state", "exec zk srvr"),
        ("Print one server's metrics", "exec zk mntr --id 2"),
    ],
    needs: &[
        required("pods", "list", "the servers"),
        required(PORT_FORWARD, "get", WHY_PROBE),
        required(PORT_FORWARD, "create", WHY_PROBE),
        DISCOVER_UNMANAGED,
    ],
    formats: &["json", "yaml"],
};

/// Send four-letter words to the servers; a single response is printed verbatim, and multiple
/// responses each get a heading
///
/// Words: ruok srvr stat mntr conf cons envi isro dump wchs wchc wchp dirs hash; srst and crst reset statistics.
#[derive(Args, Debug)]
#[command(about = "Send four-letter words to the servers", long_about)]
pub(crate) struct ExecArgs {
    /// Name of the ensemble
    #[arg(value_parser = value_parsers::ensemble_or_member)]
    pub(crate) name: EnsembleName,
    /// Four-letter words to send
    #[arg(required = true, value_name = "WORD")]
    pub(super) words: Vec<Word>,
    /// Only the servers with these ids: 2, or 1,2
    #[arg(long = "id", value_name = "N", value_delimiter = ',')]
    ids: Vec<ServerId>,
    /// Send to all servers, even words that reset statistics
    #[arg(long, conflicts_with = "ids")]
    all: bool,
    /// Only show which words would go to which servers, and send none
    #[arg(long, value_enum, default_value = "none", hide_default_value = true, num_args = 0..=1, require_equals = true, default_missing_value = "client", value_name = "none|client|server")]
    dry_run: DryRun,
    /// Output format: json, yaml; responses in a known format are parsed
    #[arg(
        short = 'o',
        long,
        default_value = "table",
        hide_default_value = true,
        value_name = "FORMAT"
    )]
    output: Format,
}

/// One server's response to one word.
struct Reply {
    id: ServerId,
    word: Word,
    answer: Result<Vec<u8>, Error>,
}

/// Sends the words and prints the responses.
///
/// # Errors
/// The ensemble or server does not exist, or a word that resets statistics lacks `--id` or `--all`.
/// If a server does not respond, the other responses are still printed.
pub(crate) async fn run(context: &Context<'_>, args: ExecArgs) -> Result<Exit, Error> {
    validate_args(&args)?;
    let Some(seen) = observe_pods(context.cluster, &args.name).await? else {
        return Err(not_found_for_verb(context, &args.name, VERB.needs).await);
    };
    let servers = servers_with_pods(&seen, &args.ids)?;
    if args.dry_run != DryRun::None {
        let words: Vec<&str> = args.words.iter().map(|it| it.as_str()).collect();
        context.ui.status(&format!(
            "would send {} to {}{}",
            words.join(", "),
            formatting::servers(servers.iter().copied()),
            args.dry_run.suffix()
        ));
        if !args.output.is_human_readable() {
            show_parsed(context, &args, &[])?;
        }
        return Ok(Exit::Success);
    }
    confirm(context, &args, &servers)?;
    let replies = query_all(context, &seen, &args, &servers).await;
    match args.output {
        Format::Json | Format::Yaml => show_parsed(context, &args, &replies)?,
        _ => show(context, &replies)?,
    }
    report_failures(context, replies)
}

fn validate_args(args: &ExecArgs) -> Result<(), Error> {
    if !matches!(args.output, Format::Table | Format::Json | Format::Yaml) {
        return Err(args.output.unsupported_error("json,yaml").into());
    }
    let resets = args.words.iter().find(|word| word.changes_state());
    match resets {
        Some(word) if args.ids.is_empty() && !args.all => Err(Error::new(
            Kind::Usage,
            format!("{} resets statistics: choose the servers", word.as_str()),
        )
        .hint("--id N, or --all")),
        _ => Ok(()),
    }
}

fn confirm(context: &Context<'_>, args: &ExecArgs, servers: &[ServerId]) -> Result<(), Error> {
    let resets: Vec<&str> = args
        .words
        .iter()
        .filter(|word| word.changes_state())
        .map(|word| word.as_str())
        .collect();
    if resets.is_empty() {
        return Ok(());
    }
    let question = format!(
        "Reset statistics ({}) of {} of ensemble {} in namespace {}, context {}?",
        resets.join(", "),
        formatting::servers(servers.iter().copied()),
        args.name,
        context.cluster.namespace,
        context.cluster.context
    );
    context.confirm(&question, "reset")
}

/// Sends all queries concurrently. Responses are ordered by word, then by server.
async fn query_all(
    context: &Context<'_>,
    seen: &Observed,
    args: &ExecArgs,
    servers: &[ServerId],
) -> Vec<Reply> {
    let dial = context.cluster.dial(&seen.namespace);
    let pairs = args
        .words
        .iter()
        .flat_map(|&word| servers.iter().map(move |&id| (word, id)));
    let asked = pairs.map(|(word, id)| {
        let dial = dial.clone();
        let pod = seen
            .members
            .get(&id)
            .and_then(|member| member.pod.clone())
            .unwrap_or_default();
        async move {
            let asker = FourLetterClient {
                seen,
                context,
                server: Access::new(&*dial, &pod, context.cluster.patience.of(QUERY_TIMEOUT)),
                id,
            };
            Reply {
                id,
                word,
                answer: asker.query(word).await,
            }
        }
    });
    join_all(asked).await
}

/// Prints a single response verbatim, or several with a heading each.
fn show(context: &Context<'_>, replies: &[Reply]) -> Result<(), Error> {
    for reply in replies {
        let Ok(answer) = &reply.answer else {
            continue;
        };
        if 1 < replies.len() {
            context.ui.data(&format!(
                "--- {} of server {} ---\n",
                reply.word.as_str(),
                reply.id
            ))?;
        }
        context.ui.bytes(answer)?;
        if 1 < replies.len() && !answer.ends_with(b"\n") {
            context.ui.data("\n")?;
        }
    }
    Ok(())
}

fn show_parsed(context: &Context<'_>, args: &ExecArgs, replies: &[Reply]) -> Result<(), Error> {
    let item = |reply: &Reply| {
        let said = match &reply.answer {
            Ok(bytes) => Said::Answer(response_to_json(reply.word, bytes)),
            Err(error) => Said::Error(context.ui.word(error)),
        };
        AnswerView::new(reply.id, reply.word, said)
    };
    let view = AnswerList::new(&args.name, replies.iter().map(item).collect());
    let text = match args.output {
        Format::Yaml => serialize::yaml(&view)?,
        _ => serialize::json(&view)?,
    };
    Ok(context.ui.data(&text)?)
}

/// Converts a response to JSON. A response in an unknown format becomes a string.
fn response_to_json(word: Word, bytes: &[u8]) -> Value {
    if bytes.first() == Some(&b'{')
        && let Ok(value) = serde_json::from_slice(bytes)
    {
        return value;
    }
    parse_json(word, bytes).unwrap_or_else(|| Value::from(String::from_utf8_lossy(bytes)))
}

/// Prints the failures, except for the last, which is returned as the command's error.
fn report_failures(context: &Context<'_>, replies: Vec<Reply>) -> Result<Exit, Error> {
    let mut errors: Vec<Error> = replies
        .into_iter()
        .filter_map(|reply| reply.answer.err())
        .collect();
    let Some(last) = errors.pop() else {
        return Ok(Exit::Success);
    };
    for error in &errors {
        error.print(context.ui);
    }
    Err(last)
}
