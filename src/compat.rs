//! The released names of public methods that have been renamed. Renamed modules, types and
//! functions have an alias in the module that exported them.

use crate::cluster::Cluster;
use crate::cluster::Fault;
use crate::cluster::change::delete::OwnedObject;
use crate::cluster::change::lease_and_fencing::Fence;
use crate::cluster::change::restore_disk::HelperPodState;
use crate::ensemble::Ensemble;
use crate::ensemble::EnsembleName;
use crate::ensemble::Observed;
use crate::ensemble::ServerId;
use crate::ensemble::announcement::Announcement;
use crate::ensemble::observed::probe::Probe;

#[doc(hidden)]
impl Cluster {
    pub async fn hold(&self, fence: Fence<'_>) -> Result<(), Fault> {
        self.check_fence(fence).await
    }

    pub async fn who(&self) -> String {
        self.current_user().await
    }

    pub async fn things(&self, name: &EnsembleName) -> Result<Vec<OwnedObject>, Fault> {
        self.owned_objects(name).await
    }

    pub async fn filler(
        &self,
        ensemble: &Ensemble,
        uid: &str,
    ) -> Result<Option<HelperPodState>, Fault> {
        self.helper_pod_state(ensemble, uid).await
    }
}

#[doc(hidden)]
impl Announcement {
    pub fn told(&self, now: i64) -> String {
        self.describe(now)
    }
}

#[doc(hidden)]
impl Ensemble {
    pub fn unwise(&self) -> Vec<String> {
        self.setting_warnings()
    }
}

#[doc(hidden)]
impl Observed {
    pub fn copied(&self, id: ServerId) -> Option<String> {
        self.copy_data_command(id)
    }
}

#[doc(hidden)]
impl Probe {
    pub fn silence(&self) -> Option<&str> {
        self.failure_reason()
    }
}
