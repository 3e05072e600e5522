//! Maps requests to the RBAC permissions that they need.

use crate::fake::api_request::ApiRequest;
use crate::fake::objects::Store;
use crate::fake::objects::key;

impl ApiRequest {
    /// The request's permission, such as `patch statefulsets.apps` or `create pods/eviction`.
    pub(crate) fn permission(&self) -> String {
        let part = self.name.as_deref().and_then(|name| name.split_once('/'));
        let part = part.map(|(_, part)| format!("/{part}")).unwrap_or_default();
        let group = match self.group.as_str() {
            "" => String::new(),
            group => format!(".{group}"),
        };
        format!("{} {}{part}{group}", self.verb, self.resource)
    }
}

impl Store {
    /// Returns the authorization checks for a request. Applying a new object also needs `create`.
    /// Requests that are open to everyone need none.
    pub(crate) fn needed(&self, asked: &ApiRequest) -> Vec<ApiRequest> {
        if ["version", "discovery"].contains(&asked.resource.as_str()) || asked.is_self_review() {
            return Vec::new();
        }
        let mut needed = vec![asked.clone()];
        if asked.apply && !self.objects.contains_key(&key(asked)) {
            let verb = "create";
            needed.push(ApiRequest {
                verb,
                ..asked.clone()
            });
        }
        needed
    }
}
