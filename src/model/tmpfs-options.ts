/** An option of a tmpfs: its name and, if it has one, its value. */
export type TmpfsOption = readonly string[];

/**
 * The wire has one text for a tmpfs's options. Docker's managers write the API's list as JSON there,
 * SwarmKit's own tools write options between commas.
 */
export function tmpfsOptionsOf(text: string): readonly TmpfsOption[] {
  const list = text.startsWith("[") ? parseJsonList(text) : undefined;
  return (
    list ??
    text
      .split(",")
      .filter((option) => option !== "")
      .map((option) => {
        const equals = option.indexOf("=");
        return equals < 0 ? [option] : [option.slice(0, equals), option.slice(equals + 1)];
      })
  );
}

function parseJsonList(text: string): readonly TmpfsOption[] | undefined {
  try {
    const list: unknown = JSON.parse(text);
    const isOption = (option: unknown): option is TmpfsOption =>
      Array.isArray(option) && option.every((part) => typeof part === "string");
    return Array.isArray(list) && list.every(isOption) ? list : undefined;
  } catch {
    return undefined;
  }
}
