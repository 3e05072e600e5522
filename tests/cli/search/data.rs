//! The model's data as real files, so that the plugin can read it from a disk or a backup and write it to another disk.
//!
//! The model numbers its writes, and describes a disk by the last write on it. A snapshot keeps that number in a znode. Each
//! backup starts its own range of numbers, so a number also tells which backup the data descends from.

use kubectl_zk::testing::Encoder;
use kubectl_zk::testing::Head;
use kubectl_zk::testing::Part;
use kubectl_zk::testing::Reader;
use kubectl_zk::testing::StatPersisted;
use kubectl_zk::testing::StoredZnode;
use kubectl_zk::testing::Writer;

use crate::backup::disk_archives::packed;

/// More writes than any run makes.
const RANGE: u64 = 1_000_000;

const ZNODE: &str = "/last-write";

/// The verbs that restore a backup, and the last write in that backup.
pub(crate) const BACKUPS: [(&str, u64); 2] = [("restore", RANGE), ("restore-other", 2 * RANGE)];

/// The last write of the backup that this data descends from, or 0 for the ensemble's original data.
pub(crate) fn origin(last: u64) -> u64 {
    last - last % RANGE
}

/// An archive of a server's `version-2` folder with the writes up to `last`.
pub(crate) fn archive(epoch: u32, last: u64) -> Vec<u8> {
    let zxid = (i64::from(epoch) << 32) + last.cast_signed();
    let files = [
        ("currentEpoch".to_owned(), epoch.to_string().into_bytes()),
        (format!("snapshot.{zxid:x}"), snapshot(zxid, last)),
        (format!("log.{:x}", zxid + 1), log(zxid + 1)),
    ];
    packed(&files.map(|(name, bytes)| (format!("version-2/{name}"), bytes)))
}

/// The last write in a snapshot that the plugin has sent, or 0 if the snapshot lacks the data.
pub(crate) fn last_write(snapshot: &[u8]) -> u64 {
    let mut reader = Reader::new(snapshot).unwrap();
    loop {
        match reader.part().unwrap() {
            Part::Node(node) if node.path == ZNODE => {
                return u64::from_be_bytes(node.data.unwrap().try_into().unwrap());
            }
            Part::End => return 0,
            _ => {}
        }
    }
}

pub(crate) fn last_write_znode(last: u64) -> StoredZnode {
    znode(ZNODE, last.to_be_bytes().to_vec())
}

fn znode(path: &str, data: Vec<u8>) -> StoredZnode {
    StoredZnode {
        path: path.to_owned(),
        data: Some(data),
        acl: -1,
        stat: StatPersisted::new(3, 1000, 0),
    }
}

fn snapshot(zxid: i64, last: u64) -> Vec<u8> {
    let mut writer = Writer::new(Vec::new(), &Head::default()).unwrap();
    for node in [znode("", Vec::new()), last_write_znode(last)] {
        writer.node(&node).unwrap();
    }
    writer.end_at(zxid).unwrap().0
}

/// A transaction log in which one session is created.
fn log(zxid: i64) -> Vec<u8> {
    const MAGIC: i32 = 0x5a4b_4c47;
    const CREATE_SESSION: i32 = -10;
    let (mut record, mut log) = (Encoder::default(), Encoder::default());
    record.long(7).int(0).long(zxid).long(0);
    record.int(CREATE_SESSION).int(10_000);
    let checksum = simd_adler32::adler32(&record.bytes());
    log.int(MAGIC).int(2).long(0);
    log.long(checksum.into()).buffer(Some(record.bytes()));
    [log.bytes(), b"B", &[0; 64]].concat()
}
