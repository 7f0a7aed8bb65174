package io.gantry.control.services.ec2.core;

import java.util.List;
import java.util.stream.Stream;

/** The availability zones that every region has. */
public final class Zones {
    private Zones() {}

    public static List<String> standard(String region) {
        return Stream.of("a", "b", "c").map(letter -> region + letter).toList();
    }

    /** An id such as {@code euw1-az2}. A zone that is not the region and a letter is its own id. */
    public static String idOf(String region, String zone) {
        String letter = zone.startsWith(region) ? zone.substring(region.length()) : "";
        if (!letter.matches("[a-z]")) {
            return zone;
        }
        String brief = region.replaceAll("-(?:([ns])(?:or|ou)th(?=east|west))?([a-z])[a-z]*-", "$1$2");
        return brief + "-az" + (letter.charAt(0) - 'a' + 1);
    }

    /** Files name zones up to f, which the largest region has. */
    public static boolean isAlwaysValid(String region, String zone) {
        return zone.startsWith(region) && zone.substring(region.length()).matches("[a-f]");
    }
}
