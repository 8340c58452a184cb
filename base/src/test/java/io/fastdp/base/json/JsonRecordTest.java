package io.fastdp.base.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JsonRecordTest {
    record Hex(int value) {
        static Hex parse(String text) {
            return new Hex(Integer.parseInt(text, 16));
        }

        @Override
        public String toString() {
            return Integer.toHexString(value);
        }
    }

    record Seconds(long count) implements JsonRecord.Custom {
        static Seconds fromJson(JsonField field) {
            return new Seconds(field.longValue());
        }

        @Override
        public Object toJson() {
            return count;
        }
    }

    record Peer(String name, int port) implements JsonRecord {}

    record Mesh(Peer self, List<Peer> peers, Optional<DayOfWeek> day) implements JsonRecord {}

    record Values(Map<InetAddress, Set<Hex>> routes, Optional<Instant> since, Optional<Seconds> age, JsonField raw)
            implements JsonRecord {}

    record Options(
            @JsonMember("MTU") long mtu,
            @JsonMember(omitEmpty = true) boolean up,
            @JsonMember(nullIfEmpty = true) List<String> names,
            @JsonMember(inline = true) Optional<Peer> peer)
            implements JsonRecord.Capitalized {}

    private static JsonField json(String text) throws IOException {
        return JsonField.root(Json.readStrict(text.replace('\'', '"')));
    }

    private static void assertRoundTrip(Class<?> type, String text) throws IOException {
        Object value = json(text).as(type);
        assertThat(JsonWriter.compact(value)).isEqualTo(text.replace('\'', '"')).isEqualTo(JsonWriter.goCompact(value));
    }

    private static void assertRejected(Class<?> type, String text, String message) {
        assertThatThrownBy(() -> json(text).as(type))
                .isInstanceOf(JsonFieldException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void writesWhatItRead() throws IOException {
        assertRoundTrip(Mesh.class, "{'self':{'name':'a','port':1},'peers':[{'name':'b','port':2}],'day':'MONDAY'}");
        assertRoundTrip(
                Values.class, "{'routes':{'fd00::1':['ff','a']},'since':'2020-01-01T00:00:00Z','age':3,'raw':[1.50]}");
        assertRoundTrip(Values.class, "{'routes':{}}");
    }

    @Test
    void renamesOmitsAndInlinesMembers() throws IOException {
        assertRoundTrip(Options.class, "{'MTU':0,'Names':null}");
        assertRoundTrip(Options.class, "{'MTU':9,'Up':true,'Names':['x'],'name':'a','port':1}");
    }

    @Test
    void ignoresUnknownMembers() throws IOException {
        assertThat(json("{'self':{'name':'a','port':1,'new':2}}").as(Mesh.class))
                .isEqualTo(new Mesh(new Peer("a", 1), List.of(), Optional.empty()));
    }

    @Test
    void errorsNameThePath() {
        assertRejected(Mesh.class, "{}", "self is missing, not an object");
        assertRejected(Mesh.class, "{'self':{'name':'a','port':1},'peers':[{'name':'b'}]}", "peers[0].port is missing");
        assertRejected(Values.class, "{'routes':{'x':[]}}", "routes.x is \"x\", not an IP address");
        assertRejected(Values.class, "{'routes':{'::1':['z']}}", "routes.::1[0] is invalid: ");
        assertRejected(Values.class, "{'since':'now'}", "since is \"now\", not a time");
        assertRejected(Values.class, "{'age':true}", "age is true, not an integer");
    }

    @Test
    void lenientReadingSkipsWhatIsInvalid() throws IOException {
        assertThat(json("{'peers':[7,{'name':1,'port':2}],'day':'NEVER'}").asLenient(Mesh.class))
                .isEqualTo(new Mesh(new Peer("", 0), List.of(new Peer("", 2)), Optional.empty()));
    }
}
