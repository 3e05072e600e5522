import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/** The Java client's counterpart of KazooSessions in experiment.py. It answers each line of its input with one line. */
public class Sessions {
    static class Session implements Watcher {
        final Set<String> watched = ConcurrentHashMap.newKeySet();
        final AtomicInteger pending = new AtomicInteger();
        final ZooKeeper client;
        volatile boolean disconnected;
        volatile boolean served;

        Session(String address) throws Exception {
            client = new ZooKeeper(address, 40_000, this);
            for (String name : client.getChildren("/watched", false)) {
                watched.add("/watched/" + name);
                client.exists("/watched/" + name, true, (code, path, context, stat) -> {}, null);
            }
            // Responses arrive in order, so every watch is set when this returns.
            client.exists("/", false);
        }

        @Override
        public void process(WatchedEvent event) {
            if (event.getPath() != null) {
                watched.remove(event.getPath());
            } else if (event.getState() != Event.KeeperState.SyncConnected) {
                disconnected = true;
            }
        }

        void read(String path) {
            pending.incrementAndGet();
            client.getData(path, false, (code, name, context, data, stat) -> pending.decrementAndGet(), null);
        }

        void probe() {
            client.sync("/", (code, name, context) -> served |= code == 0, null);
        }

        @Override
        public String toString() {
            return String.format(
                    "{\"pending\": %d, \"served\": %b, \"expired\": %b, \"disconnected\": %b, \"missed\": %d}",
                    pending.get(), served, !client.getState().isAlive(), disconnected, watched.size());
        }
    }

    public static void main(String[] args) throws Exception {
        List<Session> sessions = new ArrayList<>();
        for (Scanner input = new Scanner(System.in); input.hasNextLine(); System.out.println(sessions)) {
            String[] words = input.nextLine().split(" ");
            if (words[0].equals("open")) {
                sessions.add(new Session(words[1]));
            } else if (words[0].equals("read")) {
                sessions.subList(0, Integer.parseInt(words[1])).forEach(it -> it.read(words[2]));
            } else if (words[0].equals("probe")) {
                sessions.forEach(Session::probe);
            }
        }
        System.exit(0);
    }
}
