export function compile(
  sources: readonly string[],
  root?: string,
): Promise<{ readonly path: string; readonly text: string }[]>;
