//! Removes sessions and ephemeral znodes from a snapshot.
//!
//! If a restored ensemble knew a client's session, the client would resume it and silently see
//! older data. A client whose session is unknown opens a new one.

use std::io;
use std::io::Write;

use crate::zookeeper::snapshot::file_format::Writer;
use crate::zookeeper::snapshot::tree_records::Head;
use crate::zookeeper::snapshot::tree_records::Part;

/// Writes a snapshot without sessions from the records of another.
pub(crate) struct SessionStripper<W> {
    head: Head,
    /// Moves into the writer at the first znode, when all ACLs are known.
    output: Option<W>,
    writer: Option<Writer<W>>,
}

impl<W: Write> SessionStripper<W> {
    pub(crate) fn new(output: W) -> Self {
        Self {
            head: Head::default(),
            output: Some(output),
            writer: None,
        }
    }

    pub(crate) fn add(&mut self, part: Part) -> io::Result<()> {
        match part {
            Part::Acl(id, acl) => self.head.acls.push((id, acl)),
            Part::Node(node) if node.stat.session().is_none() => {
                if let Some(output) = self.output.take() {
                    self.writer = Some(Writer::new(output, &self.head)?);
                }
                self.writer.iter_mut().try_for_each(|it| it.node(&node))?;
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns the digest of what was written.
    pub(crate) fn finish(self) -> io::Result<u64> {
        let writer = self
            .writer
            .ok_or_else(|| io::Error::other("it has no root znode"))?;
        Ok(writer.end()?.1)
    }
}
