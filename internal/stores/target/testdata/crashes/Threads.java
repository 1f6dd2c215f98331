import java.io.*;
import java.net.*;
import java.util.concurrent.Phaser;

// This program starts a thread for each argument, which says what it dies of.
public class Threads {
    static void connect() throws IOException {
        try (Socket unused = new Socket(); Socket peer = new Socket()) {
            unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            peer.connect(unused.getLocalSocketAddress());
        }
    }

    static void loadSnapshot() throws IOException {
        new DataInputStream(new FileInputStream("/dev/null")).readInt();
    }

    public static void main(String[] args) {
        Phaser together = new Phaser(args.length);
        for (String how : args) {
            new Thread(() -> {
                try {
                    if (how.equals("torn")) {
                        loadSnapshot();
                    }
                    connect();
                } catch (IOException e) {
                    together.arriveAndAwaitAdvance();
                    throw new RuntimeException("can't go on", e);
                }
            }).start();
        }
    }
}
