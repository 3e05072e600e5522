import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.IntConsumer;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/**
 * client demand HOST KIND SIZE: sends the requests of one kind that cost a server the most, and closes its session. It asks for a
 * session timeout of 90 s, and prints the one that it gets. With the variable HOLD, it keeps the session until it is killed.
 */
class Demanding {
    static final int WINDOW = 50;
    static final Semaphore inFlight = new Semaphore(WINDOW);
    static ZooKeeper zk;

    static void run(String host, String kind, int size) throws Exception {
        zk = new ZooKeeper(host + ":2181", 90_000, event -> {});
        Client.await("it was connected", () -> zk.getState().isConnected());
        System.out.println("session timeout " + zk.getSessionTimeout());
        String root = "/" + kind;
        repeat(1, number -> create(root, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        switch (kind) {
            case "ephemerals":
            case "long-ephemerals":
                String format = root + (kind.equals("ephemerals") ? "/%0100d" : "/%0100000d");
                repeat(size, number -> create(String.format(format, number), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL));
                break;
            case "multi":
                // The server replaces the scheme "auth" with the login, so the transaction outgrows its request.
                zk.addAuthInfo("digest", ("u".repeat(200) + ":password").getBytes());
                zk.multi(Collections.nCopies(size, Op.create(root + "/", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT_SEQUENTIAL)));
                break;
            case "wide":
                repeat(size, number -> create(String.format("%s/%0100d", root, number), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                break;
            case "deep":
                repeat(size, number -> create(root + "/d".repeat(number + 1), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
                break;
            case "acls":
                repeat(size, number -> create(root + "/" + number, acl(number + ":x"), CreateMode.PERSISTENT));
                break;
            case "watches":
                Watcher watcher = event -> {};
                repeat(size, number -> zk.exists(String.format("%s/%0100d", root, number), watcher, (code, path, context, stat) -> inFlight.release(), null));
                zk.getTestable().closeSocket();
                Client.await("it has reconnected", Demanding::responds);
                break;
            case "large":
            case "burst":
            case "small":
                byte[] data = new byte[kind.equals("large") ? 1_000_000 : kind.equals("burst") ? 1 << 16 : 100];
                repeat(size, number -> zk.setData(root, data, -1, (code, path, context, stat) -> confirm(code), null));
                break;
            case "malformed":
                sendMalformed(host, size);
                System.exit(0);
                break;
            default:
                throw new IllegalArgumentException(kind);
        }
        if (System.getenv("HOLD") != null) Thread.sleep(Long.MAX_VALUE);
        zk.close();
        System.exit(0);
    }

    static boolean responds() throws InterruptedException {
        try {
            return zk.exists("/", false) != null;
        } catch (KeeperException e) {
            return false;
        }
    }

    static List<ACL> acl(String login) {
        return new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ALL, new Id("digest", login))));
    }

    static void repeat(int count, IntConsumer request) throws InterruptedException {
        for (int number = 0; number < count; number++) {
            inFlight.acquire();
            request.accept(number);
        }
        inFlight.acquire(WINDOW);
        inFlight.release(WINDOW);
    }

    static void create(String path, List<ACL> acl, CreateMode mode) {
        zk.create(path, null, acl, mode, (code, requested, context, created) -> confirm(code == KeeperException.Code.NODEEXISTS.intValue() ? 0 : code), null);
    }

    static void confirm(int code) {
        if (code != 0) {
            System.err.println("a request failed with " + code);
            Runtime.getRuntime().halt(1);
        }
        inFlight.release();
    }

    /** Many connections declare a password of this length at once, and then one session declares such a path in a create. */
    static void sendMalformed(String host, int length) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        for (int number = 0; number < 50; number++) sockets.add(new Socket(host, 2181));
        for (Socket socket : sockets) send(socket, handshake(length, 0));
        for (Socket socket : sockets) socket.getInputStream().read();
        try (Socket socket = new Socket(host, 2181)) {
            send(socket, handshake(16, 16));
            socket.getInputStream().readNBytes(40);
            send(socket, ByteBuffer.allocate(12).putInt(1).putInt(ZooDefs.OpCode.create).putInt(length).array());
            socket.setSoTimeout(2_000);
            socket.getInputStream().readNBytes(20);
        } catch (SocketTimeoutException e) {
            System.out.println("the leader has stalled");
        }
    }

    static byte[] handshake(int declared, int sent) {
        return ByteBuffer.allocate(28 + sent).putInt(0).putLong(0).putInt(10_000).putLong(0).putInt(declared).array();
    }

    static void send(Socket socket, byte[] packet) throws IOException {
        DataOutputStream output = new DataOutputStream(socket.getOutputStream());
        output.writeInt(packet.length);
        output.write(packet);
    }
}
