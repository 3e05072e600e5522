//! A snapshot without the sessions that it knows and the nodes that end with them. In another ensemble, a client whose session is in
//! the data would go on with it, and see its data go back without a word; one whose session is unknown opens a new one.

use std::io::Read;
use std::io::Write;

use crate::zookeeper::copy::contents::Contents;
use crate::zookeeper::copy::exact::Exact;
use crate::zookeeper::copy::file::BadSnapshot;
use crate::zookeeper::copy::file::Digest;
use crate::zookeeper::copy::file::Reader;
use crate::zookeeper::copy::file::Writer;
use crate::zookeeper::copy::tree::Head;
use crate::zookeeper::copy::tree::Part;

/// Writes it; gives the digest that was behind what was read as well.
///
/// # Errors
/// It is damaged; it cannot be read, or the other one not be written.
pub fn write(
    snapshot: impl Read,
    output: impl Write,
) -> Result<(Exact, Option<Digest>), BadSnapshot> {
    let mut reader = Reader::new(snapshot)?;
    let mut head = Head::default();
    let mut next = loop {
        match reader.part()? {
            Part::Session(..) => {}
            Part::Acl(number, list) => head.acls.push((number, list)),
            first => break first,
        }
    };
    let mut writer = Writer::new(output, &head)?;
    let mut contents = Contents::default();
    while let Part::Node(node) = next {
        if node.stat.session().is_none() {
            contents.count(&node);
            writer.node(&node)?;
        }
        next = reader.part()?;
    }
    let read = reader.digest()?;
    let zxid = read.map_or(0, |digest| digest.zxid);
    let (_, digest) = writer.end()?;
    let exact = Exact {
        contents,
        sessions: 0,
        zxid,
        digest,
    };
    Ok((exact, read))
}
