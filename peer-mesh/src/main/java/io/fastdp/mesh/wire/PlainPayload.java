package io.fastdp.mesh.wire;

import io.fastdp.mesh.peer.PeerName;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/** Payloads of the channels that only fastdp reads: an octet for the form, then big-endian fields without gob. */
final class PlainPayload {
    private PlainPayload() {}

    interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    interface Reader<T> {
        T read(DataInputStream in) throws IOException, ProtocolException;
    }

    static byte[] write(Writer fields) {
        ByteArrayOutputStream octets = new ByteArrayOutputStream();
        try {
            fields.write(new DataOutputStream(octets));
        } catch (IOException e) {
            throw new IllegalArgumentException("a text is too long for a message of the mesh", e);
        }
        return octets.toByteArray();
    }

    static <T> T read(String what, byte[] payload, Reader<T> fields) throws ProtocolException {
        try {
            return fields.read(new DataInputStream(new ByteArrayInputStream(payload)));
        } catch (IOException e) {
            throw new ProtocolException(
                    what + ": " + payload.length + " octets are cut short or hold a broken text", e);
        }
    }

    static void writeName(DataOutputStream out, PeerName name) throws IOException {
        out.write(name.toBytes());
    }

    static PeerName readName(DataInputStream in) throws IOException {
        byte[] octets = new byte[PeerName.LENGTH];
        in.readFully(octets);
        return PeerName.ofBytes(octets);
    }
}
