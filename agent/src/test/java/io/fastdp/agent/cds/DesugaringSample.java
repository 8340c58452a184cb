package io.fastdp.agent.cds;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Uses each kind of lambda, method reference and record component, and returns what they have computed. */
public final class DesugaringSample implements Supplier<List<Object>> {
    private final String name = getClass().getSimpleName();

    private record Empty() {}

    private record Primitives(boolean a, byte b, char c, short d, int e, long f, float g, double h) {}

    private record Reference(@Nullable Object value) {}

    private interface Greeter {
        default String greet() {
            Supplier<String> greeting = this::word;
            return greeting.get();
        }

        private String word() {
            return "hello";
        }
    }

    private static final class Nested implements Greeter {
        @Override
        public String toString() {
            Supplier<String> inherited = super::toString;
            return inherited.get().replaceFirst("@.*", "");
        }
    }

    private String privateName() {
        return name;
    }

    private static long twice(long number) {
        return 2 * number;
    }

    @Override
    public List<Object> get() {
        List<Object> results = new ArrayList<>(lambdas(1L << 40, 0.5));
        results.addAll(records());
        return results;
    }

    private List<Object> lambdas(long large, double half) {
        List<Object> results = new ArrayList<>();
        Consumer<Object> discardsResult = results::add;
        Supplier<String> captures = () -> name + large + half;
        Supplier<String> bound = this::privateName;
        Supplier<Nested> constructor = Nested::new;
        IntFunction<String[]> array = String[]::new;
        IntToLongFunction widens = DesugaringSample::twice;
        ToLongFunction<Integer> unboxes = DesugaringSample::twice;
        ToLongFunction<Character> unboxesCharacter = DesugaringSample::twice;
        Function<String, Object> boxesResult = String::length;
        LongSupplier unboxesResult = Optional.of(7)::orElseThrow;
        ToIntFunction<List<?>> ofInterface = List::size;
        discardsResult.accept(captures.get());
        results.addAll(List.of(
                bound.get(), constructor.get().greet(), constructor.get().toString()));
        results.addAll(List.of(Arrays.toString(array.apply(2)), widens.applyAsLong(Integer.MAX_VALUE)));
        results.addAll(List.of(unboxes.applyAsLong(-3), unboxesCharacter.applyAsLong('a'), boxesResult.apply("abc")));
        results.addAll(List.of(unboxesResult.getAsLong(), ofInterface.applyAsInt(results)));
        return results;
    }

    private static List<Object> records() {
        record Local(long number) {}

        Supplier<List<Record>> records = () -> List.of(
                new Empty(),
                new Local(1),
                new Local(1L << 32),
                new Primitives(true, (byte) -1, 'c', (short) -300, 5, -1L << 40, Float.NaN, 0.0),
                new Primitives(true, (byte) -1, 'c', (short) -300, 5, -1L << 40, Float.NaN, -0.0),
                new Primitives(false, (byte) -1, 'c', (short) -300, 5, -1L << 40, Float.NaN, 0.0),
                new Reference(null),
                new Reference(List.of("text")));
        List<Object> results = new ArrayList<>();
        for (Record one : records.get()) {
            results.addAll(List.of(one.toString(), one.hashCode()));
            records.get().forEach(other -> results.add(one.equals(other)));
        }
        return results;
    }
}
