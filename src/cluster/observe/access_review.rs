//! Finds out which permissions the user lacks, by access reviews and trial requests.

use k8s_openapi::api::authorization::v1::ResourceAttributes;
use k8s_openapi::api::authorization::v1::SelfSubjectAccessReview;
use k8s_openapi::api::authorization::v1::SelfSubjectAccessReviewSpec;
use k8s_openapi::api::core::v1::Event;
use kube::Api;
use kube::api::ListParams;
use kube::api::PostParams;

use crate::cluster::Cluster;
use crate::cluster::fault::Fault;
use crate::cluster::observe::failure_causes::is_unscheduled;
use crate::cluster::observe::lists::Scope;
use crate::ensemble::Observed;
use crate::ensemble::Permission;

/// The age, in seconds, below which an ensemble is not expected to have its pods and volumes.
const STARTUP_GRACE: i64 = 3;

/// Returns the missing permissions needed to find all ensembles in the scope, such as
/// `list services`.
pub(crate) async fn missing_list_permissions(
    cluster: &Cluster,
    scope: &Scope,
) -> Result<Vec<Permission>, Fault> {
    Ok(scope
        .list_except_pods(&cluster.client)
        .await?
        .missing_rights)
}

/// Checks whether the user has a permission in the namespace, such as `create` on
/// `("", "pods/log")`. `name` names one object, since a Role may be restricted to some.
pub(crate) async fn may(
    cluster: &Cluster,
    right: &str,
    (group, resource): (&str, &str),
    name: Option<String>,
) -> Result<bool, Fault> {
    let (resource, part) = match resource.split_once('/') {
        Some((resource, part)) => (resource, Some(part.to_owned())),
        None => (resource, None),
    };
    let asked = SelfSubjectAccessReview {
        spec: SelfSubjectAccessReviewSpec {
            resource_attributes: Some(ResourceAttributes {
                verb: Some(right.to_owned()),
                group: Some(group.to_owned()),
                resource: Some(resource.to_owned()),
                subresource: part,
                name,
                namespace: Some(cluster.namespace.clone()),
                ..ResourceAttributes::default()
            }),
            non_resource_attributes: None,
        },
        ..SelfSubjectAccessReview::default()
    };
    let reviews = Api::<SelfSubjectAccessReview>::all(cluster.client.clone());
    let answer = reviews.create(&PostParams::default(), &asked).await?;
    Ok(answer.status.is_some_and(|status| status.allowed))
}

/// If a missing pod or pending claim has no known cause, checks whether listing events is
/// forbidden, and records the missing permission.
pub(crate) async fn check_event_access(cluster: &Cluster, seen: &mut Observed) {
    let without_cause = seen.members.values().any(|member| {
        let workload = member.workload.as_ref().filter(|_| member.pod.is_none());
        let uncaused = workload.is_some_and(|workload| workload.failed_create.is_none());
        let claim = member
            .claim
            .as_ref()
            .filter(|claim| claim.phase == "Pending" && is_unscheduled(member, seen.now));
        uncaused || claim.is_some_and(|claim| claim.reason.is_none())
    });
    let is_young = |made: i64| seen.now < made + STARTUP_GRACE;
    if !without_cause || seen.created.is_some_and(is_young) {
        return;
    }
    let events: Api<Event> = Api::namespaced(cluster.client.clone(), &seen.namespace);
    let one = ListParams::default().limit(1);
    let listed = events.list(&one).await.map_err(Fault::from);
    if listed.is_err_and(|fault| fault.is_forbidden()) {
        seen.missing_rights.push(Permission::new("list", "events"));
    }
}
