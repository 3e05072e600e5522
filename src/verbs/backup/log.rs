//! `verify` and `show` of a single transaction log of a server. Must not know trees.

use std::io::BufReader;
use std::io::Read;

use jiff::Timestamp;

use crate::engine::archive::given::Given;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Ui;
use crate::ui::terminal::escape;
use crate::verbs::backup::args::ShowArgs;
use crate::zookeeper::copy::log;
use crate::zookeeper::copy::transaction::Change;
use crate::zookeeper::copy::transaction::Transaction;
use crate::zookeeper::copy::transaction::follows;

/// How such files begin.
const MAGIC: &[u8] = b"ZKLG";

/// One of them.
pub(super) struct Log {
    name: String,
    bytes: Box<dyn Read>,
}

impl Log {
    /// None of anything else.
    pub(super) fn of(given: &Given) -> Option<Self> {
        Some(Self {
            name: given.name(),
            bytes: given.beginning_with(MAGIC).ok()??,
        })
    }

    /// Checks the sum of each transaction, and that none is missing between two.
    pub(super) fn verify(self, ui: &Ui) -> Result<(), Error> {
        let (name, mut count, mut ends, mut gap) = (self.name.clone(), 0_u64, None, None);
        self.each(|it| {
            let (first, last) = ends.unwrap_or((it.zxid, it.zxid.wrapping_sub(1)));
            gap = gap.or((!follows(last, it.zxid)).then_some(last));
            (count, ends) = (count + 1, Some((first, it.zxid)));
        })?;
        if let Some(last) = gap {
            let text = format!("{name} lacks transactions after {last:#x}");
            return Err(Error::new(Kind::Cluster, text));
        }
        let range = ends.map(|(first, last)| format!(", from {first:#x} to {last:#x}"));
        Ok(ui.data(&format!(
            "{count} transactions{}\n",
            range.unwrap_or_default()
        ))?)
    }

    /// A line for each change: the transaction, its time, its session, and what it did.
    pub(super) fn show(self, ui: &Ui, args: &ShowArgs) -> Result<(), Error> {
        if args.path.is_some() || args.tree || args.output.is_some() {
            let text = format!("{} is a transaction log: it has no tree", self.name);
            return Err(Error::new(Kind::Usage, text).hint("name its folder instead"));
        }
        let mut shown = Ok(());
        self.each(|it| {
            if shown.is_ok() {
                shown = ui.data(&lines(&it));
            }
        })?;
        Ok(shown?)
    }

    fn each(self, each: impl FnMut(Transaction)) -> Result<(), Error> {
        let unread =
            |why| Error::new(Kind::Usage, format!("cannot read {}", self.name)).caused_by(why);
        log::each(BufReader::new(self.bytes), each).map_err(unread)
    }
}

fn lines(it: &Transaction) -> String {
    let time = Timestamp::from_millisecond(it.time).unwrap_or_default();
    let begins = format!("{:#x} {time:.3} {:#x}", it.zxid, it.session);
    let line = |change| format!("{begins} {}\n", escape::line(&words(change)));
    it.changes.iter().map(line).collect()
}

/// By ZooKeeper's names of the requests.
fn words(change: &Change) -> String {
    match change {
        Change::Create { path, .. } => format!("create {path}"),
        Change::Delete(path) => format!("delete {path}"),
        Change::Data { path, .. } => format!("setData {path}"),
        Change::Acl { path, .. } => format!("setACL {path}"),
        Change::Begin(_) => "createSession".to_owned(),
        Change::End(_) => "closeSession".to_owned(),
    }
}
