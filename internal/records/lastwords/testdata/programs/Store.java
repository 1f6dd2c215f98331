// This program throws an exception, which its argument says what to do with.
public class Store {
    static void append() {
        throw new IllegalStateException("gap at " + ProcessHandle.current().pid());
    }

    static void apply() {
        try {
            append();
        } catch (IllegalStateException e) {
            throw new RuntimeException(e);
        }
    }

    public static void main(String[] args) throws Exception {
        switch (args[0]) {
            case "main" -> apply();
            case "thread" -> {
                Thread applier = new Thread(Store::append, "applier");
                applier.start();
                applier.join();
            }
            case "signal" -> {
                var field = sun.misc.Unsafe.class.getDeclaredField("theUnsafe");
                field.setAccessible(true);
                ((sun.misc.Unsafe) field.get(null)).putInt(0, 0);
            }
            default -> {
                try {
                    append();
                } catch (IllegalStateException e) {
                    e.printStackTrace();
                }
            }
        }
        System.out.println("still serving");
    }
}
