//! Builds the snapshots and logs of a server, with the digests that its leader would have logged.

use std::collections::BTreeMap;
use std::io::Cursor;

use kubectl_zk::testing::Encoder;
use kubectl_zk::testing::Transaction;
use kubectl_zk::testing::TransactionTail;
use kubectl_zk::testing::write as write_exact;

use crate::backup::samples::snapshot;

/// The session that is connected in the recorded response to `cons`.
const SESSION: i64 = 0x0300_000c_59ab_0000;

/// The data of every znode, and the password hash in its ACL.
pub(super) const SECRET: &str = "s3cr3t";

#[derive(Clone)]
pub(super) struct Disk {
    pub(super) files: BTreeMap<String, Vec<u8>>,
    pub(super) zxid: i64,
    /// Each transaction comes a minute after the last, and the first at 2026-01-01T00:01:00Z.
    pub(super) time: i64,
    tree: Vec<u8>,
    open_log: Option<String>,
}

impl Disk {
    pub(super) fn new(steps: &str) -> Self {
        let mut disk = Self {
            files: BTreeMap::new(),
            zxid: 0,
            time: 1_767_225_600_000,
            tree: std::fs::read(snapshot([("", 0); 0])).unwrap(),
            open_log: None,
        };
        disk.apply(Vec::new());
        disk.then("snapshot election").then(steps)
    }

    /// A step is `+PATH` (create), `-PATH` (delete), `snapshot` or `election`.
    pub(super) fn then(mut self, steps: &str) -> Self {
        for step in steps.split_whitespace() {
            match step {
                "snapshot" => self.save_snapshot(self.zxid),
                "election" => self.zxid = ((self.zxid >> 32) + 1) << 32,
                _ => self.write(step),
            }
        }
        self
    }

    /// Keeps the files, and continues from the leader's snapshot.
    pub(super) fn synced_from(self, leader: &Self) -> Self {
        Self {
            files: self.files,
            ..leader.clone()
        }
        .then("snapshot")
    }

    /// With an earlier zxid, the snapshot is fuzzy.
    pub(super) fn save_snapshot(&mut self, zxid: i64) {
        self.files
            .insert(format!("snapshot.{zxid:x}"), self.tree.clone());
        self.open_log = None;
    }

    pub(super) fn without(mut self, names: &str) -> Self {
        for name in names.split(' ') {
            self.files.remove(name).unwrap();
        }
        self
    }

    fn write(&mut self, step: &str) {
        self.time += 60_000;
        let mut bytes = Encoder::default();
        if let Some(path) = step.strip_prefix('+') {
            bytes.int(1).ustring(Some(path)).ustring(Some(SECRET));
            bytes.int(1).int(31).ustring(Some("digest"));
            bytes.ustring(Some(&format!("app:{SECRET}"))).bool(false);
            bytes.int((self.time / 60_000 % 1440).try_into().unwrap());
        } else {
            bytes.int(2).ustring(step.strip_prefix('-'));
        }
        self.log(SESSION, bytes.bytes());
    }

    /// Logs a transaction, which begins with its opcode, at the current time.
    pub(super) fn log(&mut self, session: i64, transaction: &[u8]) {
        self.zxid += 1;
        let mut bytes = Encoder::default();
        bytes
            .long(session)
            .int(0)
            .long(self.zxid)
            .long(self.time)
            .raw(transaction);
        let digest = self.apply(vec![Transaction::decode(bytes.bytes()).unwrap()]);
        bytes.int(2).long(digest.cast_signed());
        let mut record = Encoder::default();
        record.long(simd_adler32::adler32(&bytes.bytes()).into());
        record.buffer(Some(bytes.bytes()));
        let name = self.open_log.get_or_insert(format!("log.{:x}", self.zxid));
        let log = self.files.entry(name.clone());
        let log = log.or_insert([&b"ZKLG\0\0\0\x02"[..], &[0; 8]].concat());
        log.extend([record.bytes(), b"B"].concat());
    }

    fn apply(&mut self, transactions: Vec<Transaction>) -> u64 {
        let tail = TransactionTail {
            transactions,
            ..TransactionTail::default()
        };
        let mut before = Cursor::new(std::mem::take(&mut self.tree));
        write_exact(&mut before, &tail, &mut self.tree)
            .unwrap()
            .digest
    }
}
