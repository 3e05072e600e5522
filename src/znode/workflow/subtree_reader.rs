//! Walks a subtree for a command: shows progress, announces huge child lists, and counts refusals.

use crate::engine::client_session::announce_huge_list;
use crate::ensemble::formatting::count;
use crate::ensemble::znode_path::ZnodePath;
use crate::error::Error;
use crate::error::Kind;
use crate::ui::Progress;
use crate::ui::Ui;
use crate::znode::workflow::client::ZnodeClient;
use crate::znode::workflow::errors::Action;
use crate::zookeeper::error::Code;
use crate::zookeeper::error::SessionError;
use crate::zookeeper::message::stat_and_acl::Acl;
use crate::zookeeper::message::stat_and_acl::Stat;
use crate::zookeeper::walk::Reads;
use crate::zookeeper::walk::Selection;
use crate::zookeeper::walk::Walk;
use crate::zookeeper::walk::WalkedZnode;

/// What to read of a subtree.
pub(crate) struct WalkOptions<'a> {
    pub(crate) ui: &'a Ui,
    pub(crate) max_depth: usize,
    /// Whether the names suffice for the znodes at `max_depth`.
    pub(crate) names_suffice: bool,
    /// Whether to visit only a znode's path, and none of its descendants.
    pub(crate) skips: &'a dyn Fn(&ZnodePath) -> bool,
    pub(crate) needs_acl: fn(&Stat) -> bool,
    pub(crate) needs_data: &'a dyn Fn(&ZnodePath, &Stat) -> bool,
}

impl<'a> WalkOptions<'a> {
    /// Reads the `Stat` of every descendant.
    pub(crate) fn new(ui: &'a Ui) -> Self {
        Self {
            ui,
            max_depth: usize::MAX,
            names_suffice: false,
            skips: &|_| false,
            needs_acl: |_| false,
            needs_data: &|_, _| false,
        }
    }

    pub(crate) fn recursive_if(ui: &'a Ui, recursive: bool) -> Self {
        Self {
            max_depth: if recursive { usize::MAX } else { 0 },
            ..Self::new(ui)
        }
    }
}

impl Selection for WalkOptions<'_> {
    fn inspects(&self, znode: &WalkedZnode) -> bool {
        (!self.names_suffice || znode.depth < self.max_depth) && !(self.skips)(&znode.path)
    }

    fn reads(&self, znode: &WalkedZnode, stat: &Stat) -> Reads {
        let children = znode.depth < self.max_depth;
        if children {
            announce_huge_list(self.ui, &znode.path, stat);
        }
        Reads {
            children,
            data: (self.needs_data)(&znode.path, stat),
            acl: (self.needs_acl)(stat),
        }
    }
}

/// The znodes that a session may not read.
#[derive(Default)]
#[must_use]
pub(crate) struct Refusals {
    pub(crate) count: u64,
    first: Option<ZnodePath>,
}

impl Refusals {
    pub(crate) fn add(&mut self, path: &ZnodePath) {
        self.count += 1;
        self.first.get_or_insert_with(|| path.clone());
    }

    /// Fails after the output of a reading command, if that is incomplete.
    pub(crate) async fn report(self, client: &mut ZnodeClient<'_>) -> Result<(), Error> {
        self.fail(client, "the output is incomplete").await
    }

    pub(crate) async fn fail(
        self,
        client: &mut ZnodeClient<'_>,
        consequence: &str,
    ) -> Result<(), Error> {
        let Some(first) = self.first else {
            return Ok(());
        };
        let text = format!(
            "{consequence}: this session may not read {} (NoAuth)",
            count(self.count, "znode")
        );
        Err(Box::pin(client.with_access_hints(Error::new(Kind::Cluster, text), &first)).await)
    }
}

/// Visits the root, which must be readable, and its descendants.
pub(crate) async fn read_subtree(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    options: &WalkOptions<'_>,
    visit: &mut dyn FnMut(WalkedZnode) -> Result<(), Error>,
) -> Result<Refusals, Error> {
    let mut walk = Walk::new([root.clone()], options);
    let (mut refusals, mut visited) = (Refusals::default(), 0_u64);
    let mut progress = Progress::transient(options.ui);
    let why: SessionError = loop {
        match walk.next(client.session().await?).await {
            Ok(Some(znode)) if znode.is_refused && visited == 0 => break Code::NoAuth.into(),
            Ok(Some(znode)) => {
                if znode.is_refused {
                    refusals.add(&znode.path);
                }
                visit(znode)?;
            }
            Ok(None) if visited == 0 => break Code::NoNode.into(),
            Ok(None) => return Ok(refusals),
            Err(why) => break why,
        }
        visited += 1;
        progress.count("read", || count(visited, "znode"));
    };
    Err(client.error(Action::Read, root, why).await)
}

/// Visits the readable ACLs. A single ACL is read directly, because the permission `a` allows that but no walk.
pub(crate) async fn read_acls(
    client: &mut ZnodeClient<'_>,
    root: &ZnodePath,
    recursive: bool,
    visit: &mut dyn FnMut(ZnodePath, Vec<Acl>, Stat),
) -> Result<Refusals, Error> {
    if !recursive {
        let (acl, stat) = client.acl(root).await?;
        visit(root.clone(), acl, stat);
        return Ok(Refusals::default());
    }
    let options = WalkOptions {
        needs_acl: |_| true,
        ..WalkOptions::new(client.context.ui)
    };
    read_subtree(client, root, &options, &mut |znode| {
        if let Some((acl, stat)) = znode.acl.zip(znode.stat) {
            visit(znode.path, acl, stat);
        }
        Ok(())
    })
    .await
}

pub(crate) fn note_not_atomic(ui: &Ui) {
    ui.status("the znodes were read one after another, so this is not a picture of one moment");
}
