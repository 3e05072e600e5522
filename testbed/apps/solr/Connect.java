import java.util.concurrent.TimeUnit;
import org.apache.solr.common.cloud.SolrZkClient;

/** Connect SERVERS: creates the znode /cluster with Solr's ZooKeeper client. */
public final class Connect {
    private Connect() {}

    public static void main(String[] args) throws Exception {
        SolrZkClient.Builder builder = new SolrZkClient.Builder().withUrl(args[0]).withConnTimeOut(40, TimeUnit.SECONDS);
        builder.build().makePath("/cluster", false, true);
        System.exit(0);
    }
}
