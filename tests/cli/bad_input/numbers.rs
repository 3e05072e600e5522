//! Invalid sizes, quantities, durations and other numbers.

use crate::bad_input::refused;

#[tokio::test(start_paused = true)]
async fn sizes() {
    refused(&[
        ("create zk --replicas", "error: flag needs an argument: --replicas\nhint: see kubectl zk create --help"),
        ("create zk --replicas 0", r#"error: invalid argument "0" for "--replicas" flag: an ensemble has 1 to 9 voting servers, not "0""#),
        ("create zk --replicas 10", r#"error: invalid argument "10" for "--replicas" flag: an ensemble has 1 to 9 voting servers, not "10""#),
        ("create zk --replicas -1", r#"error: invalid argument "-1" for "--replicas" flag: an ensemble has 1 to 9 voting servers, not "-1""#),
        ("create zk --replicas +3", r#"error: invalid argument "+3" for "--replicas" flag: an ensemble has 1 to 9 voting servers, not "+3""#),
        ("create zk --replicas 3.0", r#"error: invalid argument "3.0" for "--replicas" flag: an ensemble has 1 to 9 voting servers, not "3.0""#),
        ("create zk --replicas three", r#"error: invalid argument "three" for "--replicas" flag: an ensemble has 1 to 9 voting servers, not "three""#),
        ("create zk --replicas ''", r#"error: invalid argument "" for "--replicas" flag: an ensemble has 1 to 9 voting servers, not """#),
        ("create zk --storage 0", r#"error: invalid argument "0" for "--storage" flag: "0" is not a quantity: a number above 0 with a suffix such as m, M, G, Mi or Gi"#),
        ("create zk --storage -1Gi", r#"error: invalid argument "-1Gi" for "--storage" flag: "-1Gi" is not a quantity: a number above 0 with a suffix such as m, M, G, Mi or Gi"#),
        ("create zk --storage 8gi", r#"error: invalid argument "8gi" for "--storage" flag: Kubernetes does not write sizes this way; did you mean 8Gi?"#),
        ("create zk --storage 8GB", r#"error: invalid argument "8GB" for "--storage" flag: Kubernetes does not write sizes this way; did you mean 8Gi?"#),
        ("create zk --storage ten", r#"error: invalid argument "ten" for "--storage" flag: "ten" is not a quantity: a number above 0 with a suffix such as m, M, G, Mi or Gi"#),
        ("create zk --storage 1e99", r#"error: invalid argument "1e99" for "--storage" flag: "1e99" is not a quantity: a number above 0 with a suffix such as m, M, G, Mi or Gi"#),
        ("create zk --memory 64Mi", "error: 64Mi of memory is too little for a server: at least 128Mi"),
        ("create zk --memory '1 Gi'", r#"error: invalid argument "1 Gi" for "--memory" flag: Kubernetes does not write sizes this way; did you mean 1Gi?"#),
        ("create zk --heap 0", r#"error: invalid argument "0" for "--heap" flag: "0" is not a quantity: a number above 0 with a suffix such as m, M, G, Mi or Gi"#),
        ("create zk --memory 1Gi --heap 1Gi", "error: a heap of 1Gi leaves too little of 1Gi of memory for the JVM itself: at most 921Mi"),
        ("create zk --memory 512Mi --jvm-flags=-Xmx4G", "error: --jvm-flags -Xmx4G: leaves too little memory for the JVM itself: at most 460m of --memory can be heap"),
        ("create zk --heap 256Mi --jvm-flags=-Xms300m", "error: --jvm-flags -Xms300m: is more than the heap may be, 256m"),
        ("create zk --jvm-flags=-Xmx1Gi", "error: --jvm-flags -Xmx1Gi: is no size: use 512m, for example"),
        ("create zk --cpu half", r#"error: invalid argument "half" for "--cpu" flag: CPU is measured in cores or thousandths of a core, such as 2, 0.5 or 500m"#),
        ("create zk --cpu 2 --cpu-limit 1", "error: a CPU limit of 1 is below the request of 2"),
        ("create zk --run-as-user 0", r#"error: invalid argument "0" for "--run-as-user" flag: ZooKeeper must not run as root"#),
        ("create zk --run-as-user -5", r#"error: invalid argument "-5" for "--run-as-user" flag: expected a user id or none"#),
        ("create zk --run-as-user root", r#"error: invalid argument "root" for "--run-as-user" flag: expected a user id or none"#),
        ("create zk --timeout 5", r#"error: invalid argument "5" for "--timeout" flag: a duration needs a unit: 90s, 5m, 1h30m"#),
        ("create zk --timeout -5m", r#"error: invalid argument "-5m" for "--timeout" flag: a duration must not be negative"#),
        ("create zk --timeout soon", r#"error: invalid argument "soon" for "--timeout" flag: a duration needs a unit: 90s, 5m, 1h30m"#),
        ("status --probe-timeout 0s", r#"error: invalid argument "0s" for "--probe-timeout" flag: a server needs more than zero time to answer"#),
        ("check zk --admin-port 0", r#"error: invalid argument "0" for "--admin-port" flag: a port must be a number from 1 to 65535"#),
        ("status --chunk-size -1", r#"error: invalid argument "-1" for "--chunk-size" flag: expected a number, 0 or more"#),
        ("status --chunk-size many", r#"error: invalid argument "many" for "--chunk-size" flag: expected a number, 0 or more"#),
        ("status --request-timeout soon", r#"error: invalid argument "soon" for "--request-timeout" flag: a duration needs a unit: 90s, 5m, 1h30m"#),
        ("status -v loud", r#"error: invalid argument "loud" for "--v" flag: the level must be a number from 0 to 10"#),
        ("exec zk ruok --id 256", r#"error: invalid argument "256" for "--id" flag: a server id must be a number from 0 to 255, not "256""#),
        ("exec zk ruok --id -1", r#"error: invalid argument "-1" for "--id" flag: a server id must be a number from 0 to 255, not "-1""#),
        ("exec zk ruok --id leader", r#"error: invalid argument "leader" for "--id" flag: a server id must be a number from 0 to 255, not "leader""#),
        ("restart zk --id 1,2", r#"error: invalid argument "1,2" for "--id" flag: a server id must be a number from 0 to 255, not "1,2""#),
        ("restart zk --timeout 5", r#"error: invalid argument "5" for "--timeout" flag: a duration needs a unit: 90s, 5m, 1h30m"#),
        ("replace zk --id two", r#"error: invalid argument "two" for "--id" flag: a server id must be a number from 0 to 255, not "two""#),
        ("update zk --memory lots", r#"error: invalid argument "lots" for "--memory" flag: "lots" is not a quantity: a number above 0 with a suffix such as m, M, G, Mi or Gi"#),
        ("update zk --storage 0", r#"error: invalid argument "0" for "--storage" flag: "0" is not a quantity: a number above 0 with a suffix such as m, M, G, Mi or Gi"#),
        ("diff zk --cpu half", r#"error: invalid argument "half" for "--cpu" flag: CPU is measured in cores or thousandths of a core, such as 2, 0.5 or 500m"#),
    ])
    .await;
}
