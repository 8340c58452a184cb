package io.fastdp.diagnostics.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.base.json.JsonWriter.NullIfEmpty;
import java.util.List;
import tools.jackson.databind.annotation.JsonSerialize;

/** The DNS server's section of the report. Its address is blank until it listens. */
public record DnsReport(
        @JsonLenient String domain,
        @JsonSerialize(using = NullIfEmpty.class) List<String> upstream,
        String address,
        @JsonProperty("TTL") @JsonLenient int ttl,

        @JsonSerialize(using = NullIfEmpty.class) @JsonLenient
        List<Entry> entries)
        implements Capitalized {
    public static final Section<DnsReport> SECTION = new Section<>("DNS", DnsReport.class);

    /** A name that the peer {@code origin} has registered. */
    public record Entry(
            String hostname, String origin, String containerID, String address, long version, long tombstone)
            implements Capitalized {}
}
