import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * <p>Usage: Throughput ROUNDS SECONDS NAME=HOST:PORT,…=PID,…[=TLS_DIR]…
 *
 * <p>The PIDs are those of the servers' JVMs on this machine. After warming them up, it prints a line
 * "NAME LOAD REQUESTS_PER_SECOND MEDIAN P99 CPU_PER_REQUEST" for each round, with the times in seconds.
 */
public class Throughput {
    static final byte[] VALUE = new byte[100];
    static final int CHILDREN = 20_000;
    /** The compiler threads count as idle below this share of the servers' CPU time. */
    static final double IDLE_COMPILERS = 0.03;
    static final int MAX_WARM_UP_ROUNDS = 60;
    static final double TICKS_PER_SECOND = 100;

    enum Load {
        READS(200, 0),
        WRITES(200, 1),
        /** Every tenth request is a write, while another session lists a large parent ten times a second. */
        MIXED(10, 10),
        /** One client waits for each write. It uses the servers in turn, so that the leader's position does not matter. */
        SERIAL(1, 1);

        final int inFlight;
        final int writeEvery;

        Load(int inFlight, int writeEvery) {
            this.inFlight = inFlight;
            this.writeEvery = writeEvery;
        }
    }

    /** Keeps one request in flight until the end, and records the latencies. */
    static final class Requester {
        final LongStream.Builder latencies = LongStream.builder();
        final CountDownLatch finished = new CountDownLatch(1);
        final List<ZooKeeper> sessions;
        final String path;
        final Load load;
        final long end;
        int count;

        Requester(List<ZooKeeper> sessions, String path, Load load, long end) {
            this.sessions = sessions;
            this.path = path;
            this.load = load;
            this.end = end;
        }

        void send() {
            ZooKeeper session = sessions.get(count % sessions.size());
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
            latencies.add(now - sent);
            send();
        }
    }

    /** One session for each server, and one that lists the large parent. */
    static final class Ensemble {
        final List<ZooKeeper> sessions = new ArrayList<>();
        final ZooKeeper lister;
        final String name;
        final String[] pids;
        final String path;

        Ensemble(String argument) throws Exception {
            String[] parts = argument.split("=");
            name = parts[0];
            pids = parts[2].split(",");
            ZKClientConfig config = new ZKClientConfig();
            if (parts.length > 3) {
                config.setProperty("zookeeper.client.secure", "true");
                config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
                config.setProperty("zookeeper.ssl.keyStore.location", parts[3] + "/tls-combined.pem");
                config.setProperty("zookeeper.ssl.trustStore.location", parts[3] + "/ca.crt");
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

        double cpuSeconds() {
            return Arrays.stream(pids).mapToDouble(pid -> cpuSecondsOf(new File("/proc", pid), "")).sum();
        }

        double compilerSeconds() {
            return Arrays.stream(pids)
                .flatMap(pid -> Arrays.stream(new File("/proc/" + pid + "/task").listFiles()))
                .mapToDouble(thread -> cpuSecondsOf(thread, "CompilerThre"))
                .sum();
        }

        /** The Prometheus provider queues its work, which belongs to the load that caused it. */
        void awaitIdle() throws InterruptedException {
            for (int tries = 0; tries < 600; tries++) {
                double before = cpuSeconds();
                Thread.sleep(100);
                if (cpuSeconds() - before < 0.035) {
                    return;
                }
            }
            throw new IllegalStateException(name + " stays busy without a load");
        }

        void warmUp(int seconds) throws Exception {
            for (int round = 0; round < MAX_WARM_UP_ROUNDS; round++) {
                double all = cpuSeconds();
                double compilers = compilerSeconds();
                for (Load load : Load.values()) {
                    measure(load, seconds);
                }
                double share = (compilerSeconds() - compilers) / (cpuSeconds() - all);
                System.err.printf("warming up %s: the compilers took %.1f %% of the CPU time%n", name, 100 * share);
                if (share < IDLE_COMPILERS) {
                    return;
                }
            }
            throw new IllegalStateException("the compilers of " + name + " do not become idle");
        }

        String measure(Load load, int seconds) throws Exception {
            double before = cpuSeconds();
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            List<Requester> requesters = new ArrayList<>();
            if (load == Load.SERIAL) {
                requesters.add(new Requester(sessions, path, load, end));
            } else {
                for (int i = 0; i < load.inFlight * sessions.size(); i++) {
                    requesters.add(new Requester(List.of(sessions.get(i % sessions.size())), path, load, end));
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
            awaitIdle();
            long[] latencies = requesters.stream().flatMapToLong(it -> it.latencies.build()).sorted().toArray();
            double cpu = (cpuSeconds() - before) / (latencies.length + requesters.size());
            return String.format("%s %s %d %g %g %g", name, load.name().toLowerCase(), latencies.length / seconds,
                quantile(latencies, 0.5), quantile(latencies, 0.99), cpu);
        }
    }

    static double quantile(long[] nanoseconds, double rank) {
        return nanoseconds.length == 0 ? Double.NaN : nanoseconds[(int) (nanoseconds.length * rank)] / 1e9;
    }

    /** Returns the user and system time of a process or thread, or 0 if it has ended or its name lacks this word. */
    static double cpuSecondsOf(File directory, String word) {
        try {
            String stat = Files.readString(Path.of(directory.getPath(), "stat"));
            String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return stat.contains(word) ? (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND : 0;
        } catch (IOException ended) {
            return 0;
        }
    }

    public static void main(String[] args) throws Exception {
        int rounds = Integer.parseInt(args[0]);
        int seconds = Integer.parseInt(args[1]);
        List<Ensemble> ensembles = new ArrayList<>();
        for (String argument : Arrays.copyOfRange(args, 2, args.length)) {
            ensembles.add(new Ensemble(argument));
        }
        for (Ensemble ensemble : ensembles) {
            ensemble.warmUp(seconds);
        }
        for (int round = 0; round < rounds; round++) {
            for (Load load : Load.values()) {
                for (Ensemble ensemble : ensembles) {
                    System.out.println(ensemble.measure(load, seconds));
                }
            }
        }
        System.exit(0);
    }
}
