package io.gantry.control.kernel.resource;

import io.gantry.control.kernel.state.RecordConstructors;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A record model without the list elements that the stored model already has. The log stores it, so a model's
 * constructor must keep accepting shortened lists, also empty ones, in later releases.
 *
 * @param model has only the new and changed elements of the lists that {@code omitted} names
 * @param omitted in ascending position within each list
 */
public record ModelPatch(Object model, List<Run> omitted) {
    /** A shorter list is logged whole. */
    private static final int MIN_LIST_SIZE = 4;

    /**
     * Consecutive elements of a stored list.
     *
     * @param list the name of the record component
     * @param position of the first element in the new list
     * @param storedPosition of the first element in the stored list
     */
    public record Run(String list, int position, int storedPosition, int length) {}

    /** The accessors of each model's components; none unless it is a record with a list. */
    private static final ClassValue<List<Method>> ACCESSORS = new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
            List<Method> all = Stream.ofNullable(type.getRecordComponents())
                    .flatMap(Stream::of)
                    .map(RecordComponent::getAccessor)
                    .toList();
            all.forEach(accessor -> accessor.setAccessible(true));
            return all.stream().anyMatch(ModelPatch::isList) ? all : List.of();
        }
    };

    /** Whether a model has a list that is long enough to be patched. */
    public static boolean appliesTo(Object model) {
        for (Method accessor : ACCESSORS.get(model.getClass())) {
            if (elements(accessor, model).size() >= MIN_LIST_SIZE) {
                return true;
            }
        }
        return false;
    }

    /**
     * The patch that makes {@code next} from {@code stored}. Null if it would omit nothing, or if the model's
     * constructor rejects or normalizes the shortened lists.
     */
    public static @Nullable ModelPatch between(Object stored, Object next) {
        var omitted = new ArrayList<Run>();
        var members = new ArrayList<@Nullable Object>();
        for (Method accessor : ACCESSORS.get(next.getClass())) {
            List<?> elements = elements(accessor, next);
            members.add(
                    elements.size() < MIN_LIST_SIZE
                            ? read(accessor, next)
                            : omit(accessor.getName(), elements(accessor, stored), elements, omitted));
        }
        Object shortened = omitted.isEmpty() ? null : construct(next.getClass(), members);
        if (shortened == null) {
            return null;
        }
        var patch = new ModelPatch(shortened, List.copyOf(omitted));
        return next.equals(patch.applyTo(stored)) ? patch : null;
    }

    /** Returns the elements that are not stored, and adds runs for the others to {@code runs}. */
    private static List<?> omit(String list, List<?> stored, List<?> next, List<Run> runs) {
        Map<@Nullable Object, Integer> positions = HashMap.newHashMap(stored.size());
        for (int i = 0; i < stored.size(); i++) {
            positions.putIfAbsent(stored.get(i), i);
        }
        var added = new ArrayList<@Nullable Object>();
        int position = 0;
        while (position < next.size()) {
            Integer start = positions.get(next.get(position));
            int length = 1;
            if (start == null) {
                added.add(next.get(position));
            } else {
                int maxLength = Math.min(stored.size() - start, next.size() - position);
                while (length < maxLength && Objects.equals(stored.get(start + length), next.get(position + length))) {
                    length++;
                }
                runs.add(new Run(list, position, start, length));
            }
            position += length;
        }
        return added;
    }

    /** The whole model; null if the runs do not fit or the constructor rejects the result. */
    @Nullable Object applyTo(Object stored) {
        var members = new ArrayList<@Nullable Object>();
        for (Method accessor : ACCESSORS.get(model.getClass())) {
            List<Run> runs = omitted.stream()
                    .filter(run -> run.list().equals(accessor.getName()))
                    .toList();
            List<?> source = elements(accessor, stored);
            var added = elements(accessor, model).iterator();
            var whole = new ArrayList<@Nullable Object>();
            for (Run run : runs) {
                while (whole.size() < run.position() && added.hasNext()) {
                    whole.add(added.next());
                }
                int end = run.storedPosition() + run.length();
                if (whole.size() != run.position() || end > source.size()) {
                    return null;
                }
                whole.addAll(source.subList(run.storedPosition(), end));
            }
            added.forEachRemaining(whole::add);
            members.add(runs.isEmpty() ? read(accessor, model) : whole);
        }
        return construct(model.getClass(), members);
    }

    private static boolean isList(Method accessor) {
        return accessor.getReturnType() == List.class;
    }

    /** Empty for a component that is null or not a list. */
    private static List<?> elements(Method accessor, Object model) {
        return isList(accessor) && read(accessor, model) instanceof List<?> list ? list : List.of();
    }

    private static @Nullable Object read(Method accessor, Object model) {
        try {
            return accessor.invoke(model);
        } catch (ReflectiveOperationException impossible) {
            throw new LinkageError(accessor.toString(), impossible);
        }
    }

    /** Null if the canonical constructor rejects the members. */
    private static @Nullable Object construct(Class<?> type, List<@Nullable Object> members) {
        try {
            return RecordConstructors.canonical(type).newInstance(members.toArray());
        } catch (InvocationTargetException rejected) {
            // A failure of one node's JVM must not become a rejection that the others do not make.
            if (rejected.getCause() instanceof Error error && !(error instanceof AssertionError)) {
                throw error;
            }
            return null;
        } catch (ReflectiveOperationException impossible) {
            throw new LinkageError(type.getName(), impossible);
        }
    }
}
