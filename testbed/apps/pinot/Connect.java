import org.apache.helix.HelixManager;
import org.apache.helix.HelixManagerFactory;
import org.apache.helix.InstanceType;
import org.apache.helix.manager.zk.ZKHelixAdmin;

/** Connect SERVERS: creates the Helix cluster /cluster, and reads it through a HelixManager, as Pinot does. */
public final class Connect {
    private Connect() {}

    public static void main(String[] args) throws Exception {
        new ZKHelixAdmin.Builder().setZkAddress(args[0]).build().addCluster("cluster");
        HelixManager manager = HelixManagerFactory.getZKHelixManager("cluster", "test", InstanceType.SPECTATOR, args[0]);
        manager.connect();
        manager.getHelixDataAccessor().getChildNames(manager.getHelixDataAccessor().keyBuilder().instances());
        System.exit(manager.isConnected() ? 0 : 1);
    }
}
