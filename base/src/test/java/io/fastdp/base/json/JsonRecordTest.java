package io.fastdp.base.json;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import io.fastdp.base.json.JsonWriter.NullIfEmpty;
import java.io.IOException;
import java.net.InetAddress;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.annotation.JsonSerialize;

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

    record Seconds(@JsonValue long count) implements JsonRecord {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Seconds {}
    }

    record Peer(String name, int port) implements JsonRecord {}

    record Mesh(Peer self, List<Peer> peers, Optional<DayOfWeek> day) implements JsonRecord {}

    record Values(
            Map<String, Set<Hex>> routes,
            Optional<InetAddress> via,
            Optional<Instant> since,
            Optional<Seconds> age,
            JsonField raw)
            implements JsonRecord {}

    record Options(
            @JsonProperty("MTU") long mtu,
            @JsonInclude(NON_DEFAULT) boolean up,
            @JsonSerialize(using = NullIfEmpty.class) List<String> names,
            @JsonUnwrapped Optional<Peer> peer)
            implements JsonRecord.Capitalized {}

    record Shift(@JsonCode DayOfWeek day) implements JsonRecord {}

    record Plan(
            List<Shift> shifts,
            @JsonCode Optional<DayOfWeek> off,
            @JsonCode(ifUnknown = "SUNDAY") DayOfWeek last) implements JsonRecord {}

    record Mixed(
            @JsonLenient Peer first,
            Peer second,
            @JsonProperty(required = true) Set<String> tags) implements JsonRecord {}

    record Sections(@JsonAnyGetter @JsonAnySetter Map<String, JsonField> byName) implements JsonRecord {}

    record Report(int before, @JsonUnwrapped Sections sections, int after) implements JsonRecord.Capitalized {}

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
                Values.class,
                "{'routes':{'fd00::1':['ff','a']},'via':'fd00::2','since':'2020-01-01T00:00:00Z','age':3,'raw':[1.50]}");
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
        assertRejected(Values.class, "{'via':'localhost'}", "via is \"localhost\", not an IP address");
        assertRejected(Values.class, "{'routes':{'::1':['z']}}", "routes.::1[0] is invalid: ");
        assertRejected(Values.class, "{'since':'now'}", "since is \"now\", not a time");
        assertRejected(Values.class, "{'age':true}", "age is true, not ");
    }

    @Test
    void nullIsNeverADefault() {
        assertRejected(Peer.class, "null", "the document is missing, not an object");
        assertRejected(Peer.class, "{'name':null,'port':1}", "name is missing, not text");
        assertRejected(Peer.class, "{'name':'a','port':null}", "port is missing, not an integer");
        assertRejected(Values.class, "{'routes':{'a':['1',null]}}", "routes.a[1] is missing");
        assertRejected(Options.class, "{'MTU':1,'name':'a'}", "port is missing");
    }

    @Test
    void aValueOfAnotherTypeIsNeverConverted() {
        assertRejected(Peer.class, "{'name':1,'port':1}", "name is 1, not text");
        assertRejected(Peer.class, "{'name':'a','port':'1'}", "port is \"1\", not an integer");
        assertRejected(Peer.class, "{'name':'a','port':1.5}", "port is 1.5, not an integer");
        assertRejected(
                Peer.class,
                "{'name':'a','port':2147483648}",
                "port is invalid: Numeric value (2147483648) out of range");
        assertRejected(Options.class, "{'MTU':1,'Up':1}", "Up is 1, not true or false");
    }

    @Test
    void unknownCodesAreTolerated() throws IOException {
        assertRoundTrip(Plan.class, "{'shifts':[{'day':'monday'}],'off':'friday','last':'tuesday'}");
        assertThat(json("{'shifts':[{'day':'new','more':[{}]},{'day':'monday'}],'off':'new','last':'new'}")
                        .as(Plan.class))
                .isEqualTo(new Plan(List.of(new Shift(DayOfWeek.MONDAY)), Optional.empty(), DayOfWeek.SUNDAY));
        assertRejected(Shift.class, "{'day':'new'}", "day is \"new\", not one of [MONDAY");
    }

    @Test
    void aLenientComponentLeavesTheOthersStrict() {
        assertRejected(Mixed.class, "{'first':{'name':[1]},'second':{'port':1},'tags':[]}", "second.name is missing");
        assertRejected(Mixed.class, "{'second':{'name':'a','port':1}}", "tags is missing, not a list");
    }

    @Test
    void collectionsAreImmutable() throws IOException {
        Map<String, Set<Hex>> routes =
                json("{'routes':{'a':['1']}}").as(Values.class).routes();

        assertThat(routes).isUnmodifiable();
        assertThat(routes.get("a")).isUnmodifiable();
    }

    @Test
    void aRecordCanCarryOtherRecordsUnderTheirOwnNames() throws IOException {
        Peer peer = new Peer("a", 1);
        String text = JsonWriter.goCompact(new Report(1, new Sections(Map.of("Peer", JsonField.root(peer))), 2));

        assertThat(text).isEqualTo("{\"Before\":1,\"Peer\":{\"name\":\"a\",\"port\":1},\"After\":2}");
        assertThat(json(text).as(Report.class).sections().byName())
                .containsOnlyKeys("Peer")
                .allSatisfy(
                        (name, section) -> assertThat(section.as(Peer.class)).isEqualTo(peer));
    }

    @Test
    void lenientReadingSkipsWhatIsInvalid() throws IOException {
        assertThat(json("{'peers':[7,{'name':1,'port':2}],'day':'NEVER'}").asLenient(Mesh.class))
                .isEqualTo(new Mesh(new Peer("", 0), List.of(new Peer("", 2)), Optional.empty()));
    }
}
