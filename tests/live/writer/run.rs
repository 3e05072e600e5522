//! The write loop: creates a new znode, then increments the counter.

use std::time::Duration;

use kubectl_zk::testing::Acl;
use kubectl_zk::testing::Batch;
use kubectl_zk::testing::Code;
use kubectl_zk::testing::CreateMode;
use kubectl_zk::testing::Request;
use kubectl_zk::testing::SessionError;
use tokio::signal::unix::SignalKind;
use tokio::signal::unix::signal;
use tokio::time::sleep;

use crate::client::Client;
use crate::fill::create;
use crate::journal::Event;
use crate::journal::Journal;

/// The counter's name. The other znodes' names begin with `n-`.
pub(crate) const COUNTER: &str = "counter";

/// The number of znodes that a multi changes. Each has its own parent, so that a snapshot reaches
/// them at different moments.
const FOLDERS: u8 = 8;

/// The state of the write loop.
pub(crate) struct Work {
    client: Client,
    journal: Journal,
    path: String,
    pause: Duration,
    /// Whether to send a multi with each znode.
    pub(crate) multis: bool,
    nodes: u32,
    /// Value and version as they were last read or set; none when they must be read.
    counter: Option<(u64, i32)>,
}

/// Writes until there are `count` znodes, the time is up, or SIGTERM arrives.
pub(crate) async fn run(
    mut work: Work,
    count: Option<u32>,
    limit: Duration,
) -> Result<String, String> {
    let mut term = signal(SignalKind::terminate()).map_err(|error| error.to_string())?;
    tokio::select! {
        _ = term.recv() => {}
        () = sleep(limit) => {}
        result = work.write(count.unwrap_or(u32::MAX)) => result?,
    }
    work.journal.note(Event::End)?;
    let counter = work.counter.map_or(0, |(value, _)| value);
    let text = format!(
        "tried {} nodes, counted to {counter}, expired sessions {}",
        work.nodes, work.client.expired_sessions
    );
    // An unfinished request makes the session unusable; it ends by itself then.
    work.client.close().await;
    Ok(text)
}

impl Work {
    pub(crate) fn new(client: Client, journal: Journal, path: String, pause: Duration) -> Self {
        Self {
            client,
            journal,
            path,
            pause,
            multis: false,
            nodes: 0,
            counter: None,
        }
    }

    async fn write(&mut self, count: u32) -> Result<(), String> {
        self.make(&self.path.clone(), b"").await?;
        self.make(&format!("{}/{COUNTER}", self.path), b"0").await?;
        if self.multis {
            self.make_folders().await?;
        }
        while self.nodes < count {
            if self.multis {
                self.multi().await?;
            }
            self.next_node().await?;
            self.count_up().await?;
            sleep(self.pause).await;
        }
        Ok(())
    }

    async fn make_folders(&mut self) -> Result<(), String> {
        let folders = (0..FOLDERS).flat_map(|it| [format!("/{it}"), format!("/{it}/value")]);
        for path in [String::new(), "/queue".to_owned()]
            .into_iter()
            .chain(folders)
        {
            self.make(&format!("{}-multis{path}", self.path), b"")
                .await?;
        }
        Ok(())
    }

    /// Atomically changes the value under each parent, and adds a sequential znode to the queue.
    async fn multi(&mut self) -> Result<(), String> {
        let (mut batch, root) = (Batch::default(), format!("{}-multis", self.path));
        for folder in 0..FOLDERS {
            batch.add(&Request::SetData {
                path: &format!("{root}/{folder}/value"),
                data: Some(&self.nodes.to_be_bytes()),
                version: -1,
            });
        }
        create(
            &mut batch,
            &format!("{root}/queue/n-"),
            b"",
            CreateMode::PersistentSequential,
        );
        match self.client.session().await.multi(&batch).await {
            Ok(None) => Ok(()),
            Ok(Some((_, code))) => Err(format!("DATA LOSS: the server answered {code}")),
            Err(why) => self.fails(&why),
        }
    }

    /// Creates a znode that may already exist.
    async fn make(&mut self, path: &str, data: &[u8]) -> Result<(), String> {
        loop {
            let acl = [Acl::world(Acl::ALL)];
            let session = self.client.session().await;
            let made = session.create(path, data, &acl, CreateMode::Persistent);
            match made.await {
                Ok(_) | Err(SessionError::Server(Code::NodeExists)) => return Ok(()),
                Err(why) => self.fails(&why)?,
            }
        }
    }

    /// Creates the next znode without retrying. An unknown outcome is not counted as acknowledged.
    async fn next_node(&mut self) -> Result<(), String> {
        self.nodes += 1;
        let name = format!("n-{:08}", self.nodes);
        let path = format!("{}/{name}", self.path);
        let acl = [Acl::world(Acl::ALL)];
        let session = self.client.session().await;
        let made = session.create(&path, b"", &acl, CreateMode::Persistent);
        match made.await {
            Ok(_) => self.journal.note(Event::Node(name)),
            Err(why) => {
                if why.leaves_outcome_unknown() {
                    self.journal.note(Event::Unknown(name))?;
                }
                self.fails(&why)
            }
        }
    }

    /// Sets the counter to the next value, if it still has the version that was read.
    async fn count_up(&mut self) -> Result<(), String> {
        let path = format!("{}/{COUNTER}", self.path);
        let (value, version) = match self.counter.take() {
            Some(known) => known,
            None => self.read_counter(&path).await?,
        };
        let next = (value + 1).to_string();
        let session = self.client.session().await;
        match session.set_data(&path, next.as_bytes(), version).await {
            Ok(stat) => self.counted(value + 1, stat.version),
            // An earlier write with unknown outcome took effect after the counter was read.
            Err(SessionError::Server(Code::BadVersion)) => Ok(()),
            Err(why) => self.fails(&why),
        }
    }

    /// Reads the counter. A value beyond the last acknowledged one is our own write with unknown
    /// outcome.
    async fn read_counter(&mut self, path: &str) -> Result<(u64, i32), String> {
        loop {
            let session = self.client.session().await;
            let read = match session.sync(path).await {
                Ok(()) => session.get_data(path).await,
                Err(why) => Err(why),
            };
            match read {
                Ok((data, stat)) => {
                    let value = value_of(&data)?;
                    self.counted(value, stat.version)?;
                    return Ok((value, stat.version));
                }
                Err(why) => self.fails(&why)?,
            }
        }
    }

    fn counted(&mut self, value: u64, version: i32) -> Result<(), String> {
        self.counter = Some((value, version));
        self.journal.note(Event::Counter(value))
    }

    /// Fails over to another server. An error that no fault explains ends the run.
    fn fails(&mut self, why: &SessionError) -> Result<(), String> {
        match why {
            SessionError::Server(code) if !why.leaves_outcome_unknown() => {
                Err(format!("DATA LOSS: the server answered {code}"))
            }
            why => {
                self.client.leave(why);
                Ok(())
            }
        }
    }
}

/// The counter's data as a number.
pub(crate) fn value_of(data: &[u8]) -> Result<u64, String> {
    let text = String::from_utf8_lossy(data);
    text.parse()
        .map_err(|_| format!("the counter holds {text:?}, which this writer never wrote"))
}
