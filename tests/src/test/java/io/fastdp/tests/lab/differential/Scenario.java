package io.fastdp.tests.lab.differential;

import java.io.IOException;

/** What a client and a server do, from one stage on. Each scenario runs once on each {@link Route}. */
record Scenario(String name, Stage begin, Script script) {
    interface Script {
        void play(Conversation talk) throws IOException;
    }
}
