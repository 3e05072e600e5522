//! `backup verify` and `backup show` for a single transaction log.

use std::io::BufReader;
use std::io::Read;

use jiff::Timestamp;

use crate::archive::compression::decompress;
use crate::archive::format_detection::Format;
use crate::archive::input_source::BackupSource;
use crate::archive::read_error::ReadError;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Ui;
use crate::ui::terminal::escape;
use crate::zookeeper::snapshot::transaction::Transaction;
use crate::zookeeper::snapshot::transaction::TxnOp;
use crate::zookeeper::snapshot::transaction::follows;
use crate::zookeeper::snapshot::txn_log;
use crate::zookeeper::snapshot::txn_log::BadLog;
use crate::zookeeper::snapshot::txn_log::Ending;

pub(super) struct TxnLog<'a> {
    source: &'a BackupSource,
    bytes: Box<dyn Read>,
}

impl<'a> TxnLog<'a> {
    /// Returns `None` if the source is anything but a log.
    pub(super) fn of(source: &'a BackupSource) -> Option<Self> {
        let (format, bytes) = decompress(source.content().ok()?).ok()?;
        (format == Format::Log).then_some(Self { source, bytes })
    }

    /// Verifies each transaction's checksum and checks for gaps between zxids.
    pub(super) fn verify(self, ui: &Ui) -> Result<(), Error> {
        let (name, mut count, mut ends, mut gap) = (self.source.name(), 0_u64, None, None);
        self.for_each_transaction(ui, |it| {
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

    /// Prints the zxid, time, session and description of each operation.
    pub(super) fn show(self, ui: &Ui) -> Result<(), Error> {
        let mut shown = Ok(());
        self.for_each_transaction(ui, |it| {
            if shown.is_ok() {
                shown = ui.data(&lines(&it));
            }
        })?;
        Ok(shown?)
    }

    fn for_each_transaction(self, ui: &Ui, mut each: impl FnMut(Transaction)) -> Result<(), Error> {
        let name = self.source.name();
        let failed = |why: BadLog| {
            ReadError::from(why).explain(format!("cannot read {name}"), &self.source.path)
        };
        let mut last = 0;
        let ending = txn_log::read(BufReader::new(self.bytes), |transaction, _| {
            last = transaction.zxid;
            each(transaction);
            Ok(())
        });
        let ending = ending
            .and_then(|it| it.error(last).map_or(Ok(it), Err))
            .map_err(failed)?;
        let text = format!("{name} may lack data: it {ending}");
        match ending {
            Ending::Complete => {}
            // The transactions before such an ending are still valid.
            Ending::Unpadded | Ending::Torn => ui.warning(&text),
            _ => return Err(Error::new(Kind::Refused, text).hint("copy it again")),
        }
        Ok(())
    }
}

fn lines(it: &Transaction) -> String {
    let time = Timestamp::from_millisecond(it.time).unwrap_or_default();
    let begins = format!("{:#x} {time:.3} {:#x}", it.zxid, it.session);
    let line = |change| format!("{begins} {}\n", escape::name(&describe_op(change)));
    it.changes.iter().map(line).collect()
}

/// Describes an operation using ZooKeeper's request names.
fn describe_op(change: &TxnOp) -> String {
    match change {
        TxnOp::Create { path, .. } => format!("create {path}"),
        TxnOp::Delete(path) => format!("delete {path}"),
        TxnOp::Data { path, .. } => format!("setData {path}"),
        TxnOp::Acl { path, .. } => format!("setACL {path}"),
        TxnOp::Begin(_) => "createSession".to_owned(),
        TxnOp::End(_) => "closeSession".to_owned(),
    }
}
