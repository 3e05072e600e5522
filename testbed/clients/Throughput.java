import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;

/**
 * Measures the throughput and latency of several ensembles in alternating rounds.
 *
 * <p>Usage: Throughput ROUNDS SECONDS NAME=HOST:PORT,…[=TLS_DIR]…
 *
 * <p>It prints "ROUND NAME LOAD REQUESTS_PER_SECOND P99_MILLISECONDS". Round 0 lasts three times as long, and warms up the JVMs.
 */
public class Throughput {
    static final byte[] VALUE = new byte[100];
    static final int CHILDREN = 20_000;

    enum Load {
        READS(200, 0),
        WRITES(200, 1),
        /** Every tenth request is a write, while another session lists a large parent ten times a second. */
        MIXED(10, 10);

        final int inFlight;
        final int writeEvery;

        Load(int inFlight, int writeEvery) {
            this.inFlight = inFlight;
            this.writeEvery = writeEvery;
        }
    }

    /** Keeps one request in flight until the end, and records the latencies after the start. */
    static final class Requester {
        final LongStream.Builder latencies = LongStream.builder();
        final CountDownLatch finished = new CountDownLatch(1);
        final ZooKeeper session;
        final String path;
        final Load load;
        final long start;
        final long end;
        int count;

        Requester(ZooKeeper session, String path, Load load, long start, long end) {
            this.session = session;
            this.path = path;
            this.load = load;
            this.start = start;
            this.end = end;
        }

        void send() {
            long sent = System.nanoTime();
            if (load.writeEvery > 0 && ++count % load.writeEvery == 0) {
                session.setData(path, VALUE, -1, (code, name, context, stat) -> received(code, sent), null);
            } else {
                session.getData(path, false, (code, name, context, data, stat) -> received(code, sent), null);
            }
        }

        void received(int code, long sent) {
            long now = System.nanoTime();
            if (Code.get(code) != Code.OK) {
                System.err.println("a request failed: " + Code.get(code));
                System.exit(1);
            }
            if (now > end) {
                finished.countDown();
                return;
            }
            if (now > start) {
                latencies.add(now - sent);
            }
            send();
        }
    }

    /** One session for each server, and one that lists the large parent. */
    static final class Ensemble {
        final List<ZooKeeper> sessions = new ArrayList<>();
        final ZooKeeper lister;
        final String name;
        final String path;

        Ensemble(String argument) throws Exception {
            String[] parts = argument.split("=");
            name = parts[0];
            ZKClientConfig config = new ZKClientConfig();
            if (parts.length > 2) {
                config.setProperty("zookeeper.client.secure", "true");
                config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
                config.setProperty("zookeeper.ssl.keyStore.location", parts[2] + "/tls-combined.pem");
                config.setProperty("zookeeper.ssl.trustStore.location", parts[2] + "/ca.crt");
                config.setProperty("zookeeper.ssl.trustStore.type", "PEM");
            }
            for (String server : parts[1].split(",")) {
                sessions.add(new ZooKeeper(server, 40_000, event -> { }, config));
            }
            lister = new ZooKeeper(parts[1], 40_000, event -> { }, config);
            path = lister.create("/throughput-", VALUE, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL);
            Op[] batch = new Op[1000];
            Arrays.fill(batch, Op.create(path + "/child-", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
            for (int created = 0; created < CHILDREN; created += batch.length) {
                lister.multi(Arrays.asList(batch));
            }
        }

        void measure(int round, Load load, int seconds) throws Exception {
            // The first second is not counted, because the ensemble before may still be updating its metrics.
            long start = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            long end = start + TimeUnit.SECONDS.toNanos(seconds);
            List<Requester> requesters = new ArrayList<>();
            for (ZooKeeper session : sessions) {
                for (int i = 0; i < load.inFlight; i++) {
                    requesters.add(new Requester(session, path, load, start, end));
                }
            }
            requesters.forEach(Requester::send);
            while (load == Load.MIXED && System.nanoTime() < end) {
                lister.getChildren(path, false);
                Thread.sleep(100);
            }
            for (Requester requester : requesters) {
                if (!requester.finished.await(seconds + 60, TimeUnit.SECONDS)) {
                    throw new IllegalStateException(name + " does not respond");
                }
            }
            long[] latencies = requesters.stream().flatMapToLong(it -> it.latencies.build()).sorted().toArray();
            double p99 = latencies.length == 0 ? Double.NaN : latencies[(int) (latencies.length * 0.99)] / 1e6;
            System.out.printf("%d %s %s %d %.1f%n", round, name, load.name().toLowerCase(), latencies.length / seconds, p99);
        }
    }

    public static void main(String[] args) throws Exception {
        int rounds = Integer.parseInt(args[0]);
        int seconds = Integer.parseInt(args[1]);
        List<Ensemble> ensembles = new ArrayList<>();
        for (String argument : Arrays.copyOfRange(args, 2, args.length)) {
            ensembles.add(new Ensemble(argument));
        }
        for (int round = 0; round <= rounds; round++) {
            for (Ensemble ensemble : ensembles) {
                for (Load load : Load.values()) {
                    ensemble.measure(round, load, round == 0 ? 3 * seconds : seconds);
                }
            }
        }
        System.exit(0);
    }
}
