package io.fastdp.sleeve.crypto;

import com.kenai.jffi.CallContext;
import com.kenai.jffi.CallingConvention;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.Library;
import com.kenai.jffi.MemoryIO;
import com.kenai.jffi.Type;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The native binding to libsodium, and the only class of this module that calls native code. Thread-safe. It uses
 * jffi's primitive invocations, the layer below jnr-ffi: they take and return {@code long}s, so a call allocates
 * nothing, whether or not jnr-ffi may generate code ({@code jnr.ffi.asm.enabled}).
 */
final class LibSodium {
    /** File names with the version of the binary interface, newest first. */
    private static final List<String> NAMES = List.of("libsodium.so.26", "libsodium.so.23", "libsodium.so");

    private static final Invoker INVOKER = Invoker.getInstance();
    private static final MemoryIO MEMORY = MemoryIO.getInstance();

    /** The signature of six pointers or lengths that returns an int; errno is ignored. */
    private static final CallContext SIX = context(6);

    private static final CallContext NONE = context(0);

    private static final Optional<LibSodium> LOADED = load();

    /** jffi unloads a library that is no longer reachable, and the addresses below would then crash the process. */
    private final Library library;

    private final long seal;
    private final long open;

    private LibSodium(Library library) {
        this.library = library;
        seal = symbol("crypto_secretbox_detached");
        open = symbol("crypto_secretbox_open_detached");
        // Selects the fast implementation for this processor.
        INVOKER.invokeN0(NONE, symbol("sodium_init"));
    }

    /** The library; absent if this machine has none. */
    static Optional<LibSodium> loaded() {
        return LOADED;
    }

    private static Optional<LibSodium> load() {
        return NAMES.stream()
                .map(name -> Library.openLibrary(name, Library.LAZY | Library.LOCAL))
                .flatMap(Stream::ofNullable)
                .findFirst()
                .map(LibSodium::new);
    }

    private long symbol(String name) {
        long address = library.getSymbolAddress(name);
        if (address == 0) {
            throw new UnsatisfiedLinkError("libsodium has no " + name);
        }
        return address;
    }

    private static CallContext context(int words) {
        Type[] parameters = new Type[words];
        Arrays.fill(parameters, Type.UINT64);
        return CallContext.getCallContext(Type.SINT32, parameters, CallingConvention.DEFAULT, false);
    }

    /** The native address of a direct buffer, regardless of its position. Throws for a heap buffer. */
    static long address(ByteBuffer direct) {
        if (!direct.isDirect()) {
            throw new IllegalArgumentException("native code takes direct buffers only");
        }
        return MEMORY.getDirectBufferAddress(direct);
    }

    /** Encrypts {@code length} octets at {@code text} in place and writes the authenticator. */
    void seal(long text, long authenticator, long length, long nonce, long key) {
        INVOKER.invokeL6NoErrno(SIX, seal, text, authenticator, text, length, nonce, key);
    }

    /** Decrypts in place. Returns false and changes nothing if authentication fails. */
    boolean open(long text, long authenticator, long length, long nonce, long key) {
        return (int) INVOKER.invokeL6NoErrno(SIX, open, text, text, authenticator, length, nonce, key) == 0;
    }
}
