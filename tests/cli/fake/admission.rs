//! Admission control for the objects that a client creates or applies.

use serde_json::Value;

use crate::fake::faults::status;
use crate::fake::objects::Store;

/// Changes an object, or returns the reason for forbidding it.
pub(crate) type Admission = fn(&mut Value) -> Option<&'static str>;

impl Store {
    /// Returns the object as it is admitted, or the error response.
    pub(crate) fn admit(&self, resource: &str, mut object: Value) -> Result<Value, (u16, Value)> {
        match (resource, self.default_class) {
            ("persistentvolumeclaims", Some(class))
                if object["spec"]["storageClassName"].is_null() =>
            {
                object["spec"]["storageClassName"] = class.into();
            }
            _ => {}
        }
        let policy = self.admission.get(resource);
        match policy.and_then(|admit| admit(&mut object)) {
            None => Ok(object),
            Some(why) => {
                let message = format!(
                    "{resource} {} is forbidden: {why}",
                    object["metadata"]["name"]
                );
                Err(status(403, "Forbidden", &message))
            }
        }
    }
}
