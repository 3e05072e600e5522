import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.KeeperException;

/**
 * client outlast STRING PAUSE_MS [TLS_DIR]: Curator, with its default timeouts, creates znodes under /writes. Unlike Writers, it outlasts
 * an outage of any length, because it continues in a new session when Curator gives one up.
 *
 * <p>Prints "curator wrote NAME UNIX_MS" and "curator lost its session". The command "lose" on stdin expires its session.
 * Exits with 0 after the command "stop", and with 1 at the end of stdin or on any error other than a lost connection or session.
 */
class OutlastingWriter {
    static void run(String[] args) throws Exception {
        long pauseMs = Long.parseLong(args[2]);
        if (args.length > 3) Writers.useTls(args[3]);
        CuratorFramework framework = CuratorFrameworkFactory.newClient(args[1], new RetryNTimes(0, 0));
        Thread commands = new Thread(() -> {
            try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in))) {
                String command;
                while ("lose".equals(command = input.readLine())) {
                    framework.getZookeeperClient().getZooKeeper().getTestable().injectSessionExpiration();
                }
                System.exit("stop".equals(command) ? 0 : 1);
            } catch (Exception e) {
                e.printStackTrace();
                System.exit(1);
            }
        });
        commands.setDaemon(true);
        commands.start();
        framework.getConnectionStateListenable().addListener((client, state) -> {
            if (state == ConnectionState.LOST) System.out.println("curator lost its session");
        });
        framework.start();
        String prefix = UUID.randomUUID().toString().substring(0, 8);
        for (int number = 0; ; number++) {
            String name = prefix + "-" + number;
            try {
                framework.create().creatingParentsIfNeeded().forPath(Writers.PARENT + "/" + name, Writers.EMPTY);
                System.out.println("curator wrote " + name + " " + System.currentTimeMillis());
            } catch (KeeperException.ConnectionLossException | KeeperException.SessionExpiredException
                | KeeperException.SessionMovedException e) {
                // The write is not acknowledged.
            }
            Thread.sleep(pauseMs);
        }
    }
}
