/** Writes a list as the text of a field, and reads it back. */
export interface ListFormat<T> {
    /** Lines if they hold the items exactly, and JSON otherwise. */
    format: (items: T[] | undefined) => string;
    /** Gives the reason as text if it cannot read the list. */
    parse: (text: string) => T[] | string;
}

export const isJsonList = (text: string) => /^\s*\[\s*["{]/.test(text);

const lines = (text: string) => text.split(/\r?\n/).filter((line) => line.trim());

function listFormat<T>(write: (items: T[]) => string, read: (text: string) => T[] | string): ListFormat<T> {
    function parse(text: string): T[] | string {
        if (!isJsonList(text)) return read(text);
        try {
            return JSON.parse(text.trim()) as T[];
        } catch (error) {
            return `This is not a JSON list: ${(error as Error).message}`;
        }
    }
    function format(items: T[] | undefined): string {
        if (!items?.length) return "";
        const text = write(items);
        // A browser turns a carriage return in a field into a line feed.
        const exact = !text.includes("\r") && JSON.stringify(parse(text)) === JSON.stringify(items);
        return exact ? text : JSON.stringify(items, null, 2);
    }
    return { format, parse };
}

function assignments<M extends string>(member: M, example: string) {
    type Item = { name: string | undefined } & Record<M, string | undefined>;
    return listFormat<Partial<Item>>(
        (items) => items.map((item) => `${item.name}=${item[member]}`).join("\n"),
        (text) => {
            const wrong = lines(text).find((line) => line.trim().indexOf("=") < 1);
            if (wrong) return `"${wrong}" is not ${example}.`;
            return lines(text).map((line) => {
                const at = line.indexOf("=");
                return { name: line.slice(0, at).trim(), [member]: line.slice(at + 1) } as Item;
            });
        },
    );
}

export const COMMAND = listFormat<string>((words) => words.join("\n"), lines);
export const ENVIRONMENT = assignments("value", "NAME=value");
export const SECRETS = assignments("valueFrom", "NAME=ARN");
export const HEALTH_COMMAND = listFormat<string>(
    (words) => words[1] ?? "",
    (text) => (text.trim() ? ["CMD-SHELL", text.trim()] : []),
);
