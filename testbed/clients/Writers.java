import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;

/**
 * client write STRING PAUSE_MS [TLS_DIR]: ZooKeeper's own client and Curator each hold one session and create znodes under
 * /writes. TLS_DIR has the files from `tls client`.
 *
 * <p>Each write also updates the session's ephemeral znode, which under TLS only the certificate's identity may do. So a write
 * succeeds only while the session lives and the server accepts the certificate.
 *
 * <p>Prints "KIND connected", "KIND wrote NAME UNIX_MS" and "KIND expired". Reads the commands "reconnect" and "stop" from
 * stdin. Exits with 1 on any error other than a lost connection, and at the end of stdin.
 */
class Writers {
    static final String PARENT = "/writes";
    static final int SESSION_MS = 120_000;
    static final byte[] EMPTY = {};

    static volatile boolean stopping;
    static long pauseMs;
    static boolean tls;

    static void run(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
            error.printStackTrace();
            System.exit(1);
        });
        pauseMs = Long.parseLong(args[2]);
        tls = args.length > 3;
        if (tls) useTls(args[3]);
        List<Writer> writers = List.of(new Plain(args[1]), new Curator(args[1]));
        writers.forEach(Thread::start);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        String command;
        while ("reconnect".equals(command = commands.readLine())) {
            for (Writer writer : writers) writer.handle().getTestable().closeSocket();
        }
        if (!"stop".equals(command)) System.exit(1);
        stopping = true;
        for (Writer writer : writers) writer.join();
        System.exit(0);
    }

    static void useTls(String directory) {
        System.setProperty("zookeeper.client.secure", "true");
        System.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        System.setProperty("zookeeper.ssl.keyStore.location", directory + "/tls-combined.pem");
        System.setProperty("zookeeper.ssl.trustStore.location", directory + "/ca.crt");
        System.setProperty("zookeeper.ssl.trustStore.type", "PEM");
    }

    abstract static class Writer extends Thread {
        Writer(String kind) {
            super(kind);
        }

        abstract ZooKeeper handle() throws Exception;

        abstract void write(String ephemeral, String path) throws Exception;

        abstract void close() throws Exception;

        void report(String event) {
            System.out.println(getName() + " " + event);
        }

        void ensure(String path, List<ACL> acl, CreateMode mode) throws Exception {
            while (true) {
                try {
                    handle().create(path, EMPTY, acl, mode);
                    return;
                } catch (KeeperException.NodeExistsException e) {
                    return;
                } catch (KeeperException.ConnectionLossException e) {
                    sleep(pauseMs);
                }
            }
        }

        public void run() {
            try {
                ensure(PARENT, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                String session = Long.toHexString(handle().getSessionId()), ephemeral = "/session-" + session;
                ensure(ephemeral, tls ? Ids.CREATOR_ALL_ACL : Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
                for (int number = 0; !stopping; number++) {
                    String name = session + "-" + number;
                    try {
                        write(ephemeral, PARENT + "/" + name);
                        report("wrote " + name + " " + System.currentTimeMillis());
                    } catch (KeeperException.ConnectionLossException | KeeperException.NodeExistsException e) {
                        // Not acknowledged. Curator's retry finds the znode if only the reply was lost.
                    }
                    sleep(pauseMs);
                }
                close();
            } catch (Exception e) {
                throw new IllegalStateException(getName() + " failed", e);
            }
        }
    }

    static class Plain extends Writer {
        final ZooKeeper zk;

        Plain(String string) throws Exception {
            super("zookeeper");
            zk = new ZooKeeper(string, SESSION_MS, event -> {
                if (event.getState() == KeeperState.SyncConnected) report("connected");
                if (event.getState() == KeeperState.Expired) report("expired");
            });
        }

        ZooKeeper handle() {
            return zk;
        }

        void write(String ephemeral, String path) throws Exception {
            zk.multi(List.of(Op.setData(ephemeral, EMPTY, -1), Op.create(path, EMPTY, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT)));
        }

        void close() throws Exception {
            zk.close();
        }
    }

    static class Curator extends Writer {
        final CuratorFramework framework;

        Curator(String string) {
            super("curator");
            framework = CuratorFrameworkFactory.builder().connectString(string)
                .sessionTimeoutMs(SESSION_MS).connectionTimeoutMs(SESSION_MS).retryPolicy(new RetryNTimes(2, 500)).build();
            framework.getConnectionStateListenable().addListener((client, state) -> {
                if (state.isConnected()) report("connected");
                if (state == ConnectionState.LOST) report("expired");
            });
            framework.start();
        }

        ZooKeeper handle() throws Exception {
            return framework.getZookeeperClient().getZooKeeper();
        }

        void write(String ephemeral, String path) throws Exception {
            framework.transaction().forOperations(
                framework.transactionOp().setData().forPath(ephemeral, EMPTY), framework.transactionOp().create().forPath(path, EMPTY));
        }

        void close() {
            framework.close();
        }
    }
}
