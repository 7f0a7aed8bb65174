package io.gantry.control.services.ecs.api;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Changes requests in small ways, so that they stay nearly valid. */
final class Mutations {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final List<Integer> NUMBERS =
            List.of(Integer.MIN_VALUE, -1, 0, 1, 2, 5, 80, 100, 256, 65_535, 65_536, Integer.MAX_VALUE);

    private final Random random;
    private final List<String> words;

    Mutations(Random random, List<String> words) {
        this.random = random;
        this.words = words;
    }

    /** Changes one member, at any depth, or adds an unknown one. */
    void change(ObjectNode object) {
        var names = new ArrayList<String>(object.propertyNames());
        if (names.isEmpty() || random.nextInt(50) == 0) {
            object.set(word(), value());
            return;
        }
        String name = names.get(random.nextInt(names.size()));
        JsonNode value = object.path(name);
        if (random.nextInt(8) == 0) {
            object.remove(name);
        } else if (value instanceof ObjectNode inner && random.nextInt(6) > 0) {
            change(inner);
        } else if (value instanceof ArrayNode list && !list.isEmpty() && random.nextInt(6) > 0) {
            change(list);
        } else {
            object.set(name, alike(value));
        }
    }

    private void change(ArrayNode list) {
        int index = random.nextInt(list.size());
        JsonNode element = list.get(index);
        switch (random.nextInt(5)) {
            case 0 -> list.remove(index);
            case 1 -> list.add(element);
            case 2 -> {
                for (int i = random.nextInt(200); i > 0; i--) {
                    list.add(element);
                }
            }
            default -> {
                if (element instanceof ObjectNode inner) {
                    change(inner);
                } else {
                    list.set(index, alike(element));
                }
            }
        }
    }

    /** Another value, usually of the same type. */
    private JsonNode alike(JsonNode value) {
        if (random.nextInt(20) == 0) {
            return value();
        }
        if (value.isBoolean()) {
            return JSON.booleanNode(!value.asBoolean());
        }
        return value.isNumber() ? number() : value.isString() ? JSON.stringNode(word()) : value();
    }

    private JsonNode value() {
        return switch (random.nextInt(9)) {
            case 0 -> JSON.nullNode();
            case 1 -> JSON.booleanNode(random.nextBoolean());
            case 2 -> number();
            case 3 -> JSON.numberNode(random.nextGaussian() * 1e9);
            case 4 -> JSON.objectNode();
            case 5 -> JSON.arrayNode();
            case 6 -> JSON.arrayNode().add(word()).add(word());
            case 7 -> JSON.objectNode().put(word(), word());
            default -> JSON.stringNode(word());
        };
    }

    private JsonNode number() {
        return JSON.numberNode(NUMBERS.get(random.nextInt(NUMBERS.size())));
    }

    private String word() {
        return words.get(random.nextInt(words.size()));
    }
}
