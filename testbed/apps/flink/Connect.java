import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.GlobalConfiguration;
import org.apache.flink.configuration.HighAvailabilityOptions;
import org.apache.flink.shaded.curator5.org.apache.curator.framework.CuratorFramework;
import org.apache.flink.shaded.curator5.org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.flink.shaded.curator5.org.apache.curator.retry.RetryOneTime;
import org.apache.flink.shaded.zookeeper3.org.apache.zookeeper.ZooDefs;

/** Connect DIR: reads DIR/config.yaml as Flink does, and creates the znode cluster below its root path. */
public final class Connect {
    private Connect() {}

    public static void main(String[] args) throws Exception {
        Configuration config = GlobalConfiguration.loadConfiguration(args[0]);
        CuratorFramework client = CuratorFrameworkFactory.newClient(
                config.get(HighAvailabilityOptions.HA_ZOOKEEPER_QUORUM), new RetryOneTime(1000));
        client.start();
        boolean isPrivate = config.get(HighAvailabilityOptions.ZOOKEEPER_CLIENT_ACL).equals("creator");
        client.create()
                .withACL(isPrivate ? ZooDefs.Ids.CREATOR_ALL_ACL : ZooDefs.Ids.OPEN_ACL_UNSAFE)
                .forPath(config.get(HighAvailabilityOptions.HA_ZOOKEEPER_ROOT) + "/cluster");
        System.exit(0);
    }
}
