/** A hue in degrees that is the same for equal names. */
export function hue(name: string): number {
    return [...name].reduce((hash, letter) => ((hash + letter.charCodeAt(0)) * 137) % 359, 0);
}
