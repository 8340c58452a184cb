package io.fastdp.tests.lab.differential;

import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;

/** Keeps the threads of all conversations in the same {@link Stage}. Thread-safe. */
final class Timeline {
    /** Few conversations run at once. Otherwise a slow machine would space each one's packets too far for the cache. */
    private final Semaphore running = new Semaphore(8);

    /** Each stage has two phases: the network prepares it, and then the conversations talk. */
    private final Phaser phaser = new Phaser(1);

    /** Starts a conversation's thread. */
    void start(Runnable conversation) {
        phaser.register();
        Thread thread = new Thread(() -> {
            running.acquireUninterruptibly();
            try {
                await(Stage.START);
                conversation.run();
            } finally {
                running.release();
                phaser.arriveAndDeregister();
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    /** Called by a conversation. */
    @SuppressWarnings("EnumOrdinal")
    void await(Stage stage) {
        running.release();
        while (phaser.getPhase() <= 2 * stage.ordinal()) {
            phaser.arriveAndAwaitAdvance();
        }
        running.acquireUninterruptibly();
    }

    /** Lets the conversations run the next stage, and returns when each has ended or awaits a later one. */
    void runStage() {
        phaser.arriveAndAwaitAdvance();
        phaser.arriveAndAwaitAdvance();
    }
}
