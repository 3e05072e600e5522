import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.apache.curator.CuratorZookeeperClient;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Client KIND STRING VALUE [PATH...]: connects with the connection string, writes VALUE and reads it back in another
 * session, then reads each PATH. Prints "wrote PATH" and "read PATH VALUE". KIND is zookeeper, ZooKeeper's own client, or
 * curator, Curator as it comes, which has to go on after its connection was cut: it prints the string that
 * it then has ("uses STRING"). KIND lasting only holds a
 * session until it expires, and opens another: it prints "connected", "expired", "connected". For KIND write, see Writers.
 * For KIND outlast, see OutlastingWriter. For KIND oracle, see Oracle. For KIND demand, see Demanding.
 */
public class Client {
    static final String PARENT = "/proof";
    static final int SESSION_MS = 6_000;
    static final long DEADLINE_MS = 30_000;

    interface Tree {
        /** Makes a node of the next number, and then sets its data. */
        String write(String prefix, byte[] data) throws Exception;

        byte[] read(String path) throws Exception;

        void close() throws Exception;
    }

    public static void main(String[] args) throws Exception {
        if (args[0].equals("lasting")) last(args[1]);
        if (args[0].equals("write")) Writers.run(args);
        if (args[0].equals("outlast")) OutlastingWriter.run(args);
        if (args[0].equals("oracle")) Oracle.run(args[1]);
        if (args[0].equals("demand")) Demanding.run(args[1], args[2], Integer.parseInt(args[3]));
        String kind = args[0], string = args[1], value = args[2];
        Tree tree = open(kind, string);
        String path = write(tree, kind, value);
        tree.close();
        tree = open(kind, string);
        expect(value, read(tree, path));
        for (String other : List.of(args).subList(3, args.length)) {
            System.out.println("read " + other + " " + read(tree, other));
        }
        if (kind.equals("curator")) {
            reconnect(((Curator) tree).framework);
            expect(value, read(tree, write(tree, kind, value)));
        }
        tree.close();
        System.exit(0); // no thread of a client may keep this alive
    }

    /** Its ephemeral node can be made anew only if the old session is gone from the data, too. */
    static void last(String string) throws Exception {
        for (int session = 0; ; session++) {
            CountDownLatch expired = new CountDownLatch(1);
            ZooKeeper zk = new ZooKeeper(string, 40_000, event -> {
                if (event.getState() == Watcher.Event.KeeperState.Expired) expired.countDown();
            });
            while (!zk.getState().isConnected()) Thread.sleep(20);
            try {
                zk.create("/lasting-java", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            } catch (KeeperException.ConnectionLossException e) {
                // the others are joining
            }
            System.out.println("connected");
            if (session == 1) System.exit(0);
            expired.await();
            System.out.println("expired");
        }
    }

    static Tree open(String kind, String string) throws Exception {
        return kind.equals("zookeeper") ? new Plain(string) : new Curator(string);
    }

    static String write(Tree tree, String kind, String value) throws Exception {
        String path = tree.write(PARENT + "/" + kind + "-", value.getBytes(StandardCharsets.UTF_8));
        System.out.println("wrote " + path);
        return path;
    }

    static String read(Tree tree, String path) throws Exception {
        return new String(tree.read(path), StandardCharsets.UTF_8);
    }

    static void expect(String wanted, String found) {
        if (!wanted.equals(found)) throw new IllegalStateException("wrote " + wanted + ", read " + found);
    }

    /** Cuts the connection after the ensemble tracker has read the member list, and waits for the next. */
    static void reconnect(CuratorFramework framework) throws Exception {
        CountDownLatch reconnected = new CountDownLatch(1);
        framework.getConnectionStateListenable().addListener((f, state) -> {
            if (state == ConnectionState.RECONNECTED) reconnected.countDown();
        });
        CuratorZookeeperClient client = framework.getZookeeperClient();
        client.getZooKeeper().getTestable().closeSocket();
        client.getZooKeeper().exists("/", false, (code, path, context, stat) -> {}, null); // what is closed is seen when it is used
        await("it has reconnected", () -> reconnected.getCount() == 0);
        System.out.println("uses " + client.getCurrentConnectionString());
    }

    static void await(String what, Callable<Boolean> so) throws Exception {
        long end = System.nanoTime() + DEADLINE_MS * 1_000_000;
        while (!so.call()) {
            if (end < System.nanoTime()) throw new TimeoutException("waited " + DEADLINE_MS + " ms in vain until " + what);
            Thread.sleep(20);
        }
    }

    static class Plain implements Tree {
        final ZooKeeper zk;

        Plain(String string) throws Exception {
            zk = new ZooKeeper(string, SESSION_MS, event -> {});
            await("it was connected", () -> zk.getState().isConnected());
        }

        public String write(String prefix, byte[] data) throws Exception {
            try {
                zk.create(PARENT, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            } catch (KeeperException.NodeExistsException e) {
                // another client was here before
            }
            String path = zk.create(prefix, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            zk.setData(path, data, 0);
            return path;
        }

        public byte[] read(String path) throws Exception {
            zk.sync(path, (code, synced, context) -> {}, null);
            return zk.getData(path, false, null);
        }

        public void close() throws Exception {
            zk.close();
        }
    }

    static class Curator implements Tree {
        final CuratorFramework framework;

        Curator(String string) {
            framework = CuratorFrameworkFactory.builder().connectString(string)
                .sessionTimeoutMs(SESSION_MS).connectionTimeoutMs(SESSION_MS).retryPolicy(new RetryNTimes(2, 500)).build();
            framework.start();
        }

        public String write(String prefix, byte[] data) throws Exception {
            String path = framework.create().creatingParentsIfNeeded().withMode(CreateMode.PERSISTENT_SEQUENTIAL)
                .forPath(prefix, new byte[0]);
            framework.setData().forPath(path, data);
            return path;
        }

        public byte[] read(String path) throws Exception {
            framework.sync().forPath(path);
            return framework.getData().forPath(path);
        }

        public void close() {
            framework.close();
        }
    }
}
