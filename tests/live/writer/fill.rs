//! Bulk-loads znodes as fast as possible. It keeps no journal, as it does not run under faults.

use kubectl_zk::testing::Acl;
use kubectl_zk::testing::Batch;
use kubectl_zk::testing::CreateMode;
use kubectl_zk::testing::Request;

use crate::client::Client;

/// The maximum request size. Servers accept 1 MiB.
const LARGEST: usize = 900 << 10;

/// A server keeps its last 500 transactions, and the leader needs 500 bytes of heap for each of
/// their operations. Without this limit, that would be more than a tree of small znodes takes.
const MAX_OPERATIONS: usize = 500;

/// Creates the znode `path` with `count` children of random data.
pub(crate) async fn fill(
    mut client: Client,
    path: &str,
    count: u32,
    size: usize,
) -> Result<String, String> {
    let (mut batch, mut data) = (Batch::default(), vec![0; size]);
    create(&mut batch, path, &[], CreateMode::Persistent);
    for number in 1..=count {
        getrandom::fill(&mut data).map_err(|why| why.to_string())?;
        create(
            &mut batch,
            &format!("{path}/{number}"),
            &data,
            CreateMode::Persistent,
        );
        if number == count || MAX_OPERATIONS <= batch.count() || LARGEST < batch.size() + size {
            match client
                .session()
                .await
                .multi(&std::mem::take(&mut batch))
                .await
            {
                Ok(None) => {}
                other => return Err(format!("node {number}: {other:?}")),
            }
        }
    }
    client.close().await;
    Ok(format!("made {count} nodes"))
}

/// Adds a znode with an open ACL to the batch.
pub(crate) fn create(batch: &mut Batch, path: &str, data: &[u8], mode: CreateMode) {
    batch.add(&Request::Create {
        path,
        data: Some(data),
        acl: &[Acl::world(Acl::ALL)],
        mode,
    });
}
