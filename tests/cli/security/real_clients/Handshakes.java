import java.io.*;
import java.net.*;
import java.nio.file.*;
import java.security.*;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.*;
import java.util.*;
import javax.net.ssl.*;

/**
 * Serves each directory below `cases` on a loopback port, and prints its name and the clients that
 * connect. The stores are built like those of ZooKeeper's PemReader and X509Util.
 */
public class Handshakes {
    static final String HOST = "zk-client.default.svc";
    static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    public static void main(String[] args) throws Exception {
        for (File each : new TreeSet<>(List.of(new File("cases").listFiles()))) {
            Path directory = each.toPath();
            String clients = "";
            try (ServerSocket server = serve(directory)) {
                Path trusted = trustFile(directory);
                if (javaConnects(trusted, server.getLocalPort())) clients += " java";
                if (opensslConnects(trusted, server.getLocalPort())) clients += " openssl";
            } catch (GeneralSecurityException unloadable) {
                System.err.println(each + ": " + unloadable);
            }
            System.out.println(each.getName() + clients);
        }
    }

    /** Without a CA, clients trust the end of the chain. */
    static Path trustFile(Path directory) throws IOException {
        if (Files.size(directory.resolve("ca.crt")) > 0) return directory.resolve("ca.crt");
        String chain = Files.readString(directory.resolve("tls.crt"));
        return Files.writeString(directory.resolve("last.crt"), chain.substring(chain.lastIndexOf("-----BEGIN")));
    }

    static X509Certificate[] certificates(Path file) throws Exception {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).toArray(new X509Certificate[0]);
        }
    }

    static PrivateKey key(Path file) throws Exception {
        String text = Files.readString(file).replaceAll("-----.*-----", "");
        KeySpec spec = new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(text));
        try {
            return KeyFactory.getInstance("RSA").generatePrivate(spec);
        } catch (InvalidKeySpecException other) {
            return KeyFactory.getInstance("EC").generatePrivate(spec);
        }
    }

    static ServerSocket serve(Path directory) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("key", key(directory.resolve("tls.key")), new char[0], certificates(directory.resolve("tls.crt")));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(keys.getKeyManagers(), new TrustManager[0], null);
        ServerSocket server = context.getServerSocketFactory().createServerSocket(0, 2, LOOPBACK);
        new Thread(() -> {
            while (!server.isClosed()) {
                try (Socket client = server.accept()) {
                    client.setTcpNoDelay(true);
                    client.setSoTimeout(60_000);
                    client.getInputStream().read();
                } catch (IOException | RuntimeException rejected) {
                    // The client reports the result.
                }
            }
        }).start();
        return server;
    }

    static boolean javaConnects(Path trusted, int port) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        for (X509Certificate ca : certificates(trusted)) {
            store.setCertificateEntry(ca.getSubjectX500Principal().getName("RFC2253"), ca);
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLSv1.3");
        context.init(null, trust.getTrustManagers(), null);
        try (SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(new Socket(LOOPBACK, port), HOST, port, true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(60_000);
            socket.startHandshake();
            return true;
        } catch (IOException rejected) {
            System.err.println(trusted + ": " + rejected);
            return false;
        }
    }

    /** Security level 2 is the default of Python, Debian and Ubuntu. */
    static boolean opensslConnects(Path trusted, int port) throws Exception {
        Process client = new ProcessBuilder("openssl", "s_client", "-connect", LOOPBACK.getHostAddress() + ":" + port,
                "-verify_return_error", "-verify_hostname", HOST, "-auth_level", "2",
                "-no-CApath", "-no-CAstore", "-CAfile", trusted.toString())
            .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        client.getOutputStream().close();
        return client.waitFor() == 0;
    }
}
