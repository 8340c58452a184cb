package io.fastdp.base.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JsonFieldTest {
    private static JsonField parse(String json) throws IOException {
        return JsonField.parse(json.replace('\'', '"'));
    }

    @Test
    void readsTypedValues() throws IOException {
        JsonField root = parse("{'a': {'s': 'x', 'i': -7, 'l': 9007199254740993, 'd': 1.5e1, 'b': true}, 'n': [1, 2]}");
        JsonField a = root.get("a");

        assertThat(a.keys()).containsExactly("s", "i", "l", "d", "b");
        assertThat(a.get("s").string()).isEqualTo("x");
        assertThat(a.get("i").intValue()).isEqualTo(-7);
        assertThat(a.get("l").longValue()).isEqualTo(9007199254740993L);
        assertThat(a.get("d").as(Double.class)).isEqualTo(15.0);
        assertThat(a.get("b").booleanValue()).isTrue();
        assertThat(root.get("n").list(JsonField::intValue)).containsExactly(1, 2);
    }

    @Test
    void aMissingFieldIsNamedByItsPath() throws IOException {
        JsonField peers = parse("{'router': {'peers': [{'name': 'a'}, {}]}}")
                .get("router")
                .get("peers");

        assertThatThrownBy(() -> peers.list(peer -> peer.get("name").string()))
                .isInstanceOf(JsonFieldException.class)
                .hasMessage("router.peers[1].name is missing, not text");
    }

    @Test
    void aValueOfAnotherTypeIsNeverConverted() throws IOException {
        JsonField root = parse("{'quoted': '80', 'fraction': 1.5, 'large': 2147483648}");

        assertThatThrownBy(root.get("quoted")::intValue).hasMessage("quoted is \"80\", not an integer");
        assertThatThrownBy(() -> root.get("quoted").as(Double.class)).hasMessage("quoted is \"80\", not a number");
        assertThatThrownBy(root.get("fraction")::longValue).hasMessage("fraction is 1.5, not an integer");
        assertThatThrownBy(root.get("large")::intValue).hasMessage("large is 2147483648, not a 32-bit integer");
        assertThatThrownBy(root.get("large")::booleanValue).hasMessage("large is 2147483648, not true or false");
        assertThatThrownBy(root::list).hasMessageStartingWith("the document is {");
    }

    @Test
    void anOptionalFieldMayBeAbsentOrNullButNotMistyped() throws IOException {
        JsonField root = parse("{'null': null, 'number': 1}");

        assertThat(root.get("absent").optional(JsonField::string)).isEmpty();
        assertThat(root.get("null").listOrEmpty()).isEmpty();
        assertThat(root.has("null")).isTrue();
        assertThat(root.has("absent")).isFalse();
        assertThatThrownBy(() -> root.get("number").optional(JsonField::string)).hasMessage("number is 1, not text");
        assertThatThrownBy(root.get("number")::listOrEmpty).hasMessage("number is 1, not a list");
    }

    @Test
    void unknownMembersAreRejectedUnlessTheyAreNull() throws IOException {
        JsonField rule =
                parse("{'rule': {'ports': [], 'unset': null, 'prots': 1}}").get("rule");

        rule.rejectUnknown(Set.of("ports", "prots"));
        assertThatThrownBy(() -> rule.rejectUnknown(Set.of("ports")))
                .hasMessageStartingWith("rule has the field \"prots\"");
    }
}
