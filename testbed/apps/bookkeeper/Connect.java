import java.io.File;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.meta.MetadataDrivers;

/** Connect FILE: creates a cluster with a ledger layout that is not the default, and opens it with FILE alone. */
public final class Connect {
    private Connect() {}

    public static void main(String[] args) throws Exception {
        ServerConfiguration printed = new ServerConfiguration();
        printed.loadConf(new File(args[0]).toURI().toURL());
        ServerConfiguration earlier = new ServerConfiguration(printed);
        earlier.setMetadataServiceUri(printed.getMetadataServiceUri().replaceFirst("^[^:]*", "zk+longhierarchical"));
        boolean isCreated = BookKeeperAdmin.initNewCluster(earlier);
        String layout = MetadataDrivers.runFunctionWithLedgerManagerFactory(printed, it -> it.getClass().getName());
        System.exit(isCreated && layout.contains("LongHierarchical") ? 0 : 1);
    }
}
