//! The model of one server: its template, pod lifecycle and disk.

use crate::ensemble::membership::Role;
use crate::plan::rolling::tests::model::Delays;

/// A pod template.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Template {
    pub(crate) image: String,
    /// The number of times the template was marked for a restart.
    pub(crate) mark: u8,
}

impl Template {
    pub(crate) fn new(image: &str) -> Self {
        Self {
            image: image.to_owned(),
            mark: 1,
        }
    }

    /// Equal templates have the same revision, even after a rollback.
    pub(crate) fn revision(&self) -> String {
        format!("{}+{}", self.image, self.mark)
    }
}

/// The lifecycle phase of a pod. The numbers are the remaining ticks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PodPhase {
    /// The process is running.
    Up,
    /// The pod is terminating, and serves until it is gone.
    Ending(u8),
    /// There is no pod.
    Gone,
    /// The pod exists but is not running yet.
    Starting(u8),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Disk {
    pub(crate) uid: u8,
    pub(crate) marked: bool,
    pub(crate) deleting: bool,
}

#[derive(Clone, Debug)]
pub(crate) struct Server {
    pub(crate) role: Role,
    pub(crate) template: Template,
    /// The ticks until the controller observes the latest template.
    pub(crate) late: u8,
    /// The template of the current pod.
    pub(crate) made_from: Template,
    pub(crate) pod: u8,
    pub(crate) born: i64,
    pub(crate) life: PodPhase,
    /// The ticks until Kubernetes reports the pod as ready.
    pub(crate) unready: u8,
    pub(crate) disk: Disk,
}

impl Server {
    /// Creates a serving server with a marked disk.
    pub(crate) fn new(role: Role, image: &str) -> Self {
        let template = Template::new(image);
        Self {
            role,
            made_from: template.clone(),
            template,
            late: 0,
            pod: 1,
            born: 0,
            life: PodPhase::Up,
            unready: 0,
            disk: Disk {
                uid: 1,
                marked: true,
                deleting: false,
            },
        }
    }

    pub(crate) fn is_old(&self) -> bool {
        self.made_from != self.template
    }

    pub(crate) fn is_ending(&self) -> bool {
        matches!(self.life, PodPhase::Ending(_))
    }

    /// Sets the image of both the template and the current pod.
    pub(crate) fn set_image(&mut self, image: &str) {
        image.clone_into(&mut self.template.image);
        image.clone_into(&mut self.made_from.image);
    }

    /// Changes the template. The controller observes it after `late` ticks.
    pub(crate) fn renew(&mut self, late: u8, change: impl FnOnce(&mut Template)) {
        change(&mut self.template);
        self.late = late;
    }

    /// Removes the pod, and replaces its disk if that is being deleted.
    pub(crate) fn remove_pod(&mut self) {
        self.life = PodPhase::Gone;
        if self.disk.deleting {
            self.disk = Disk {
                uid: self.disk.uid + 1,
                marked: false,
                deleting: false,
            };
        }
    }

    /// Creates the next pod, once the controller has observed the template.
    pub(crate) fn create_pod(&mut self, now: i64, pace: Delays) {
        if self.late == 0 {
            self.made_from = self.template.clone();
            (self.pod, self.born) = (self.pod + 1, now);
            (self.life, self.unready) = (PodPhase::Starting(pace.starting), pace.ready);
        }
    }

    /// Advances by one tick.
    pub(crate) fn tick(&mut self, now: i64, pace: Delays) {
        self.late = self.late.saturating_sub(1);
        match self.life {
            PodPhase::Up => self.unready = self.unready.saturating_sub(1),
            PodPhase::Gone => self.create_pod(now, pace),
            PodPhase::Ending(0 | 1) => self.remove_pod(),
            PodPhase::Ending(more) => self.life = PodPhase::Ending(more - 1),
            PodPhase::Starting(0) => self.life = PodPhase::Up,
            PodPhase::Starting(more) => self.life = PodPhase::Starting(more - 1),
        }
    }
}
