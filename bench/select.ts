/** Parses the comma-separated value of a flag. The default is all of `known`. */
export function select<Name extends string>(
  flag: string,
  known: readonly Name[],
  list = known.join(),
): readonly Name[] {
  const names = list.split(",");
  const unknown = names.find((name) => !known.some((each) => each === name));
  if (unknown !== undefined)
    throw new Error(`${flag}: "${unknown}" is unknown. Choose from ${known.join(", ")}`);
  return known.filter((name) => names.includes(name));
}
