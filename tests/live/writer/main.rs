//! A test client that writes during faults, and afterwards reads everything back.
//!
//! `run` creates uniquely named znodes, increments a counter by compare-and-set, and journals
//! every acknowledgement. `verify` compares the journal with the servers' data. It takes names or
//! addresses, and fails over between them like ZooKeeper's Java client.

mod client;
mod ephemerals;
mod fill;
mod journal;
mod run;
mod verify;

use std::io::Write as _;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;

use crate::client::Client;
use crate::journal::Journal;
use crate::run::Work;

#[derive(Parser)]
struct Cli {
    #[command(subcommand)]
    command: Command,
    /// The servers' client addresses
    #[arg(long, global = true, value_delimiter = ',', value_name = "HOST:PORT,…")]
    servers: Vec<String>,
    /// The requested session timeout
    #[arg(long, global = true, default_value = "10", value_name = "SECONDS")]
    session_timeout: u64,
    /// The node below which is written
    #[arg(long, global = true, default_value = "/writer", value_name = "PATH")]
    path: String,
    /// Where acknowledgements are noted
    #[arg(long, global = true, default_value = "journal", value_name = "FILE")]
    journal: PathBuf,
}

#[derive(clap::Subcommand)]
enum Command {
    /// Write until TERM, or until so many are written
    Run {
        /// Stop after so many nodes
        #[arg(long)]
        count: Option<u32>,
        /// Stop after so many seconds
        #[arg(long)]
        seconds: Option<u64>,
        /// Milliseconds between two writes
        #[arg(long, default_value = "5")]
        pause: u64,
        /// With each node, one multi over eight folders and a queue, below PATH-multis
        #[arg(long)]
        multis: bool,
    },
    /// Make PATH with so many children of so many random bytes
    Fill { count: u32, size: usize },
    /// Make PATH with so many ephemeral children with names of this length, and keep the session until TERM
    Hold { count: u32, length: usize },
    /// Read back what was acknowledged
    Verify {
        /// Give up after so many seconds
        #[arg(long, default_value = "120")]
        seconds: u64,
    },
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    match go(Cli::parse()).await {
        Ok(text) => {
            let _ = writeln!(std::io::stdout(), "{text}");
            ExitCode::SUCCESS
        }
        Err(why) => {
            let _ = writeln!(std::io::stderr(), "error: {why}");
            ExitCode::FAILURE
        }
    }
}

async fn go(cli: Cli) -> Result<String, String> {
    if cli.servers.is_empty() {
        return Err("--servers HOST:PORT,… is needed".to_owned());
    }
    let client = Client::new(cli.servers, Duration::from_secs(cli.session_timeout));
    match cli.command {
        Command::Run {
            count,
            seconds,
            pause,
            multis,
        } => {
            let journal = Journal::create(&cli.journal).map_err(|error| error.to_string())?;
            let pause = Duration::from_millis(pause);
            let mut work = Work::new(client, journal, cli.path, pause);
            work.multis = multis;
            let limit = seconds.map_or(Duration::MAX, Duration::from_secs);
            run::run(work, count, limit).await
        }
        Command::Fill { count, size } => fill::fill(client, &cli.path, count, size).await,
        Command::Hold { count, length } => ephemerals::hold(client, &cli.path, count, length).await,
        Command::Verify { seconds } => {
            let text = std::fs::read_to_string(&cli.journal).map_err(|error| error.to_string())?;
            let reading = verify::verify(client, &cli.path, &text);
            match tokio::time::timeout(Duration::from_secs(seconds), reading).await {
                Ok(result) => result,
                Err(_) => Err(format!("no server served within {seconds} s")),
            }
        }
    }
}
