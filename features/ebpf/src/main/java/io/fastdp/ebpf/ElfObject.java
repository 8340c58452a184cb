package io.fastdp.ebpf;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.base.Preconditions;
import com.google.common.io.Resources;
import io.fastdp.netlink.bpf.BpfMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * The object file that the build compiles from {@code cache.c}. Its programs are the functions of the section {@code
 * tc}, and its maps are the variables of the section {@code maps}. Calls between functions and other variables are not
 * supported. Immutable.
 */
final class ElfObject {
    private static final int SECTION_HEADER_BYTES = 64;
    private static final int SYMBOL_BYTES = 24;
    private static final int RELOCATION_BYTES = 16;
    private static final int BPF_PSEUDO_MAP_FD = 1;

    private final ByteBuffer file;
    private final List<Section> sections = new ArrayList<>();
    private final List<Symbol> symbols = new ArrayList<>();

    private record Section(String name, ByteBuffer content, int link) {}

    private record Symbol(String name, String section, int offset, int size) {}

    private ElfObject(byte[] bytes) {
        file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        int headers = (int) file.getLong(40);
        ByteBuffer names = content(headers + file.getShort(62) * SECTION_HEADER_BYTES);
        for (int i = 0; i < file.getShort(60); i++) {
            int header = headers + i * SECTION_HEADER_BYTES;
            sections.add(new Section(text(names, file.getInt(header)), content(header), file.getInt(header + 40)));
        }
        Section table = section(".symtab");
        ByteBuffer entries = table.content();
        for (int at = 0; at < entries.limit(); at += SYMBOL_BYTES) {
            int section = entries.getShort(at + 6); // Negative for symbols outside all sections.
            symbols.add(new Symbol(
                    text(sections.get(table.link()).content(), entries.getInt(at)),
                    section < 0 ? "" : sections.get(section).name(),
                    (int) entries.getLong(at + 8),
                    (int) entries.getLong(at + 16)));
        }
    }

    static ElfObject read() throws IOException {
        return new ElfObject(Resources.toByteArray(Resources.getResource(ElfObject.class, "cache.o")));
    }

    private ByteBuffer content(int header) {
        return file.slice((int) file.getLong(header + 24), (int) file.getLong(header + 32))
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private static String text(ByteBuffer strings, int offset) {
        int length = 0;
        while (strings.get(offset + length) != 0) {
            length++;
        }
        return US_ASCII.decode(strings.slice(offset, length)).toString();
    }

    private Section section(String name) {
        return sections.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private List<Symbol> symbolsOf(String section) {
        return symbols.stream()
                .filter(each -> each.section().equals(section) && each.size() > 0)
                .toList();
    }

    List<BpfMap.Definition> maps() {
        ByteBuffer all = section("maps").content();
        return symbolsOf("maps").stream()
                .map(map -> new BpfMap.Definition(
                        map.name(),
                        all.getInt(map.offset()),
                        all.getInt(map.offset() + 4),
                        all.getInt(map.offset() + 8),
                        all.getInt(map.offset() + 12)))
                .toList();
    }

    /** @param descriptors the file descriptor of each map, by its name */
    byte[] instructions(String program, ToIntFunction<String> descriptors) {
        Symbol function = symbolsOf("tc").stream()
                .filter(each -> each.name().equals(program))
                .findFirst()
                .orElseThrow();
        ByteBuffer code = ByteBuffer.allocate(function.size()).order(ByteOrder.LITTLE_ENDIAN);
        code.put(0, section("tc").content(), function.offset(), function.size());
        ByteBuffer relocations = section(".reltc").content();
        for (int at = 0; at < relocations.limit(); at += RELOCATION_BYTES) {
            int instruction = (int) relocations.getLong(at) - function.offset();
            if (instruction >= 0 && instruction < function.size()) {
                Symbol target = symbols.get(relocations.getInt(at + 12));
                Preconditions.checkState(
                        target.section().equals("maps"), "%s uses %s, which is no map", program, target);
                // The source register says how to read the immediate value.
                code.put(instruction + 1, (byte) (code.get(instruction + 1) | (BPF_PSEUDO_MAP_FD << 4)));
                code.putInt(instruction + 4, descriptors.applyAsInt(target.name()));
            }
        }
        return code.array();
    }
}
